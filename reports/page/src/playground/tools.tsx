import type { JSX } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { useSay } from '../stage/language.ts';
import type { Draft } from './draft.ts';
import type { Experiment } from './experiment.ts';
import { problemText } from './explain.ts';
import { sideEffects } from './side_effects.ts';

/** Undo and Redo with the usual keys. Text fields keep those keys for themselves. */
export function useHistoryKeys({ undo, redo }: Experiment): void {
  useLayoutEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      const key = event.key.toLowerCase();
      if (!(event.ctrlKey || event.metaKey) || (key !== 'z' && key !== 'y')) return;
      if (event.target instanceof Element && event.target.closest('textarea, input:not([type=range]), dialog')) return;
      event.preventDefault();
      (key === 'y' || event.shiftKey ? redo : undo)();
    };
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  });
}

export function History({ experiment: { shown, undo, redo } }: { experiment: Experiment }): JSX.Element | null {
  if (!shown || shown.past.length + shown.future.length === 0) return null;
  return (
    <>
      <button class="quiet" aria-disabled={!shown.past.length} onClick={undo}>Undo</button>
      <button class="quiet" aria-disabled={!shown.future.length} onClick={redo}>Redo</button>
    </>
  );
}

/** Stays above the picture for as long as a refused draft is out of sight. */
export function DraftNotice({ draft: { errors }, onEdit }: { draft: Draft; onEdit: () => void }): JSX.Element {
  return (
    <p class="draft-notice" role="alert" lang="en">
      <span><b>Your edited text does not run:</b> {problemText(errors[0])}</span>
      <button class="btn" onClick={onEdit}>Edit the draft</button>
    </p>
  );
}

interface ToastProps {
  experiment: Experiment;
  /** The editor shows the problems of a text itself, and the curtain shows notices unless the lanes replace it. */
  showsProblems: boolean;
  showsNotice: boolean;
}

/** Says that a run takes a while, or why a change was refused. */
export function Toast({ experiment, showsProblems, showsNotice }: ToastProps): JSX.Element | null {
  const { shown, isRunning, refused, dismiss } = experiment;
  const say = useSay();
  if (isRunning) return <p class="toast slow" role="status">{say('Running the scenario…')}</p>;
  if (refused && showsProblems) {
    return (
      <p class="toast errors" role="alert">
        <span><b>{say('The change was not made:')}</b> {say(problemText(refused.problems[0]))}</span>
        <button class="quiet" onClick={dismiss}>{say('Close')}</button>
      </p>
    );
  }
  if (!shown?.notice || !showsNotice) return null;
  const { tag, title, origin } = shown.notice;
  const effects = origin ? sideEffects(origin.before, shown.answer, origin.asked) : [];
  return <p class="toast">{[`${tag}.`, title, ...effects].join(' ')}</p>;
}
