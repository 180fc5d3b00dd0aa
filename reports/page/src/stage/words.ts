// Times and verdicts as text.
import type { RunData } from '../data.ts';

export const SECOND = 1_000_000;

export function clockText(us: number): string {
  return `${(Math.trunc(us / 1000) / 1000).toFixed(3)} s`;
}

/** A span of time with two or three digits, such as "+6.2 s" or "+5 ms". */
export function gapText(us: number): string {
  if (us === 0) return '+0 ms';
  if (us < 950) return `+${Math.max(0.1, Math.round(us / 100) / 10)} ms`;
  if (us < 999_500) return `+${Math.round(us / 1000)} ms`;
  if (us < 100 * SECOND) return `+${Math.round(us / 100_000) / 10} s`;
  return us < 600 * SECOND ? `+${Math.round(us / SECOND)} s` : `+${Math.round(us / (60 * SECOND))} min`;
}

/** A length of time, such as "9.1 s" or "24 ms". */
export function lengthText(us: number): string {
  return us > 0 && us < 99_500 ? gapText(us).slice(1) : `${Math.round(us / 100_000) / 10} s`;
}

export function modeText(mode: string): string {
  return mode === 'kraft' ? 'KRaft' : 'ZooKeeper';
}

export type Tone = 'good' | 'warn' | 'bad';

/** The sign repeats what the colour says. A scenario without expectations has no verdict unless it fails. */
export function verdictOf(data: RunData): { tone: Tone; text: string } | undefined {
  if (!data.hasExpectations && data.verdict !== 'FAIL') return undefined;
  if (data.verdict === 'PASS') return { tone: 'good', text: '✔ PASS' };
  if (data.verdict === 'FAIL') return { tone: 'bad', text: '✖ FAIL' };
  return { tone: 'warn', text: `${data.verdict === 'UNDECIDED' ? '?' : '!'} ${data.verdict}` };
}
