// The language that the learner has chosen. "lang=ko" in an address chooses one, and the browser remembers the choice.
import { useLayoutEffect } from 'preact/hooks';

const KEY = 'fencepost language';

let remembered: string | undefined;

export function chosenLanguage(): string {
  const named = new URLSearchParams(location.hash.slice(1)).get('lang');
  remembered = named ?? remembered;
  try {
    if (named) localStorage.setItem(KEY, named);
    remembered ??= localStorage.getItem(KEY) ?? undefined;
  } catch {
    // A browser that refuses storage keeps the choice until the page is closed.
  }
  return remembered ?? navigator.language.slice(0, 2);
}

/** Tells the browser the language, from which it chooses fonts and a screen reader its voice. */
export function useDocumentLanguage(language: string): void {
  useLayoutEffect(() => {
    document.documentElement.lang = language;
    return () => { document.documentElement.lang = 'en'; };
  }, [language]);
}
