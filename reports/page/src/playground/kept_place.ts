// Writes the scenario, the place and a refused draft into the address, and the history for Undo beside the address.
import { useEffect, useMemo, useState } from 'preact/hooks';
import { membersText, useAddress } from '../stage/place.ts';
import { encodeScenario } from './address.ts';
import type { Remembered, Shown } from './experiment.ts';

/** Browsers limit the size of an entry of their history. */
const REMEMBERED_LETTERS = 500_000;

/** Returns the code of a text, or undefined while the text is being compressed. */
export function useCode(text: string): string | undefined {
  const [last, setLast] = useState<{ text: string; code: string }>();
  useEffect(() => {
    let isWanted = true;
    void encodeScenario(text).then((code) => isWanted && setLast({ text, code }));
    return () => { isWanted = false; };
  }, [text]);
  return last?.text === text ? last.code : undefined;
}

/** The history for Undo that an earlier visit has left with this text. */
export function rememberedWith(text: string): Remembered | undefined {
  const state = history.state as (Remembered & { text: string }) | null;
  return state?.text === text ? state : undefined;
}

interface KeptPlace {
  shown: Shown;
  /** The start of the address, such as "#new", if the page itself has the text that runs. */
  source?: string;
  place: string;
  draft: string;
}

export function useKeptPlace({ shown: { text, past, future, fresh }, source, place, draft }: KeptPlace): void {
  const [code, draftCode] = [useCode(text), useCode(draft === text ? '' : draft)];
  const state = useMemo(() => {
    const count = Math.ceil(REMEMBERED_LETTERS / (2 * text.length));
    return { text, fresh, past: past.slice(-count), future: future.slice(0, count) };
  }, [past, future]);
  // Only a link's route reads a draft.
  const start = source !== undefined && draft === text ? source : code && `#s=${code}`;
  const isEncoded = start !== undefined && (draft === text || draftCode !== undefined);
  useAddress(isEncoded ? start + place + membersText({ draft: draft !== text && draftCode }) : undefined, state);
}
