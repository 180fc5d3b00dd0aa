// The text that the user has typed, for as long as it differs from the text that runs.
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import type { Problem } from '../engine/requests.ts';
import type { Experiment } from './experiment.ts';

const TYPING_PAUSE_MS = 600;

export interface Draft {
  /** What the editor shows. */
  text: string;
  /** Why that text cannot run. The list is empty until the engine has refused the text. */
  errors: Problem[];
  type: (text: string) => void;
  discard: () => void;
}

interface DraftProps {
  /** The text that runs, or else the first text, which was refused. */
  running: string;
  /** The draft of an earlier visit. */
  kept?: string;
  experiment: Experiment;
  /** Gets the draft when the user stops typing. */
  onText: (text: string) => void;
}

/** Only a run of the draft, or `discard`, ends a draft. A change by another control leaves the draft as it is. */
export function useDraft({ running, kept, experiment: { shown, refused, dismiss }, onText }: DraftProps): Draft {
  const [typed, setTyped] = useState(kept);
  const [refusal, setRefusal] = useState(refused);
  const text = typed ?? running;
  useLayoutEffect(() => {
    if (refused?.text === text) setRefusal(refused);
  }, [refused]);
  useLayoutEffect(() => setTyped((now) => (now === shown?.text ? undefined : now)), [shown?.answer]);
  // A kept draft waits for the first run, which the draft's own run would supersede.
  const isReady = Boolean(shown ?? refusal ?? refused);
  useEffect(() => {
    if (typed === undefined || !isReady) return undefined;
    const timer = setTimeout(onText, typed === kept ? 0 : TYPING_PAUSE_MS, typed);
    return () => clearTimeout(timer);
  }, [typed, isReady]);
  const discard = () => {
    setTyped(undefined);
    dismiss();
  };
  return { text, errors: refusal?.text === text ? refusal.problems : [], type: setTyped, discard };
}
