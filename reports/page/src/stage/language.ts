// The language of the stage's own words, and of the sentences that the engine writes.
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { translate } from '../korean/translate.ts';

export const LanguageContext = createContext('en');

/** Returns a function that puts an English text into the language of the stage. */
export function useSay(): (english: string) => string {
  const language = useContext(LanguageContext);
  return (english) => translate(english, language).text;
}
