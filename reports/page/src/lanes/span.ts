// The span of time that the lanes show.
import { useLayoutEffect, useState } from 'preact/hooks';
import type { RunData } from '../data.ts';
import type { Run } from './run.js';

interface Span {
  from: number;
  to: number;
}

export interface Viewport {
  view: Span;
  zoom: (factor: number, around?: number) => void;
  pan: (part: number) => void;
  fit: () => void;
}

/** The span in which something happens. Under the curtain the span must not tell when the story ends. */
function firstSpan(run: Run, isOpen: boolean): Span {
  const data: RunData = run.data;
  const fault = data.faults.find((one) => run.t[one.row] >= 0);
  const lines = isOpen ? data.story.filter((line) => line.t >= 0) : [];
  const marks: number[] = isOpen ? run.marks.map((mark: { row: number }) => run.t[mark.row]) : [];
  const from = Math.min(fault ? run.t[fault.row] : (lines[0]?.t ?? 0), ...marks);
  const to = Math.max(lines.at(-1)?.t ?? data.until, ...marks);
  const room = Math.max((to - from) * 0.12, 500_000);
  return { from: Math.max(data.begins, from - room), to: Math.min(data.until, to + room) };
}

/** Keeps the row in sight, and the span inside the run. */
export function useViewport(run: Run, row: number, isOpen: boolean): Viewport {
  const { begins, until }: RunData = run.data;
  const [view, setView] = useState(() => firstSpan(run, isOpen));
  const change = (next: (now: Span) => Span) => setView((now) => {
    const { from, to } = next(now);
    const by = Math.max(0, begins - from) || Math.min(0, until - to);
    return { from: from + by, to: to + by };
  });
  useLayoutEffect(() => {
    const t = run.t[row];
    const half = (view.to - view.from) / 2;
    if (t < view.from || t > view.to) change(() => ({ from: t - half, to: t + half }));
  }, [run, row]);
  return {
    view,
    zoom: (factor, around = run.t[row]) => change(({ from, to }) => {
      const length = Math.min(until - begins, Math.max(200, (to - from) * factor));
      const part = Math.min(1, Math.max(0, (around - from) / (to - from)));
      return { from: around - length * part, to: around + length * (1 - part) };
    }),
    pan: (part) => change(({ from, to }) => ({ from: from + (to - from) * part, to: to + (to - from) * part })),
    fit: () => change(() => ({ from: begins, to: until })),
  };
}
