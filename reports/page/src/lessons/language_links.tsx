import type { JSX } from 'preact';
import type { Entry } from './contents.ts';

interface LinksProps {
  entries: Entry[];
  current: string;
  address: string;
}

/** Links to the other languages in which these lessons exist. */
export function LanguageLinks({ entries, current, address }: LinksProps): JSX.Element {
  const translated = entries.flatMap(({ translations = [] }) => translations.map(({ language }) => language));
  const others = translated.length > 0 ? [...new Set(['en', ...translated])].filter((one) => one !== current) : [];
  return (
    <>
      {others.map((language) => (
        <a key={language} class="quiet lesson-link" lang={language} href={`${address}&lang=${language}`}>
          {new Intl.DisplayNames(language, { type: 'language' }).of(language)}
        </a>
      ))}
    </>
  );
}
