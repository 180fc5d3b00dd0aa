// Terms of the glossary: as buttons in a text, and as a list.
import { type ComponentChildren, createContext, Fragment, type JSX } from 'preact';
import { useContext, useState } from 'preact/hooks';
import { Popup } from '../stage/popup.tsx';
import { Unbroken } from '../stage/unbroken.tsx';
import { splitSettings } from './settings_line.ts';
import { useTexts } from './texts.ts';
import { type Term, usesIn } from './vocabulary.ts';

/** One term beside its button, or else all terms. */
type Lookup = { term: Term; place: DOMRect } | 'all';

const Glossary = createContext<{ terms: Term[]; open: (lookup: Lookup) => void }>({ terms: [], open: () => undefined });

export function TermList({ terms }: { terms: Term[] }): JSX.Element {
  return (
    <dl class="lesson-terms">
      {terms.map(({ id, name, meaning }) => (
        <Fragment key={id}><dt>{name}</dt><dd><Unbroken text={meaning} /></dd></Fragment>
      ))}
    </dl>
  );
}

export function WithGlossary({ terms, children }: { terms: Term[]; children: ComponentChildren }): JSX.Element {
  const texts = useTexts();
  const [opened, open] = useState<Lookup>();
  const close = () => open(undefined);
  const closeButton = <button class="quiet" onClick={close}>{texts.close}</button>;
  return (
    <Glossary.Provider value={{ terms, open }}>
      {children}
      {opened === 'all' ? (
        <Popup label={texts.terms} onClose={close}>
          <div class="side-head lesson-terms-head"><h2>{texts.terms}</h2>{closeButton}</div>
          <TermList terms={[...terms].sort((a, b) => a.name.localeCompare(b.name, document.documentElement.lang))} />
        </Popup>
      ) : opened && (
        <Popup label={opened.term.name} near={opened.place} onClose={close}>
          <p class="lesson-meaning"><b>{opened.term.name}</b> {opened.term.meaning}</p>
          {closeButton}
        </Popup>
      )}
    </Glossary.Provider>
  );
}

/** The labels of the picture are no buttons, so this list is the way to their terms. */
export function TermsButton(): JSX.Element | null {
  const { terms, open } = useContext(Glossary);
  const label = useTexts().terms;
  if (terms.length === 0) return null;
  return <button class="btn" aria-haspopup="dialog" onClick={() => open('all')}>{label}</button>;
}

const TAIL_MAX = 6;

/** A text in which each term is a button that shows its meaning. */
export function Explained({ text }: { text: string }): JSX.Element {
  const { terms, open } = useContext(Glossary);
  const uses = usesIn(text, terms);
  // A line could break behind a button, so the punctuation or the particle that follows a term stays with it.
  const ends = uses.map(({ to }, at) =>
    Math.min(to + text.slice(to, to + TAIL_MAX).search(/\s|$/), uses.at(at + 1)?.from ?? Infinity));
  const plain = (from: number, to?: number) =>
    <Unbroken text={text.slice(from, to).replace(/(?<=\d) (?=m?s\b)/g, '\u00a0')} />;
  return (
    <>
      {uses.map(({ term, from, to }, at) => [
        plain(at === 0 ? 0 : ends[at - 1], from),
        <span key={term.name} class="lesson-word">
          <button class="lesson-term" title={term.meaning} aria-haspopup="dialog" onClick={(event) => {
            open({ term, place: event.currentTarget.getBoundingClientRect() });
          }}>{text.slice(from, to)}</button>
          {text.slice(to, ends[at])}
        </span>,
      ])}
      {plain(ends.at(-1) ?? 0)}
    </>
  );
}

const LONG_TITLE = 70;

export function ExplainedTitle({ text }: { text: string }): JSX.Element {
  const { words, settings } = splitSettings(text);
  return (
    <>
      <h2 class={words.length > LONG_TITLE ? 'long' : undefined}><Explained text={words} /></h2>
      {settings && <p class="lesson-settings"><code>{settings}</code></p>}
    </>
  );
}
