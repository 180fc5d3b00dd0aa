import type { JSX } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import type { Experiment } from './experiment.ts';
import { problemText } from './explain.ts';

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

interface ToastProps {
  experiment: Experiment;
  /** The editor shows the problems of a text itself, and the curtain shows notices unless the lanes replace it. */
  showsProblems: boolean;
  showsNotice: boolean;
}

/** Says that a run takes a while, or why a change was refused. */
export function Toast({ experiment, showsProblems, showsNotice }: ToastProps): JSX.Element | null {
  const { shown, isRunning, refused, dismiss } = experiment;
  if (isRunning) return <p class="toast slow" role="status">Running the scenario…</p>;
  if (refused && showsProblems) {
    return (
      <p class="toast errors" role="alert">
        <span><b>The change was not made:</b> {problemText(refused.problems[0])}</span>
        <button class="quiet" onClick={dismiss}>Close</button>
      </p>
    );
  }
  return shown?.notice && showsNotice ? <p class="toast">{shown.notice.tag}. {shown.notice.title}</p> : null;
}
