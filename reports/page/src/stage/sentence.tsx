import type { JSX } from 'preact';
import type { RunData, StoryLine } from '../data.ts';
import { clockText } from './words.ts';

export function sentenceOf(line: StoryLine): string {
  return line.sentence || `${line.who}: ${line.what}`;
}

function textAt(data: RunData, moment: number): string {
  const { line, says, remark } = data.moments[moment];
  if (line >= 0) return sentenceOf(data.story[line]) + (remark ? ` ${remark}` : '');
  return says || (moment === data.moments.length - 1 ? 'The run ends.' : 'Time passes.');
}

interface SentenceProps {
  data: RunData;
  moment: number;
  /** A screen reader does not read out the moments that pass while the run plays. */
  playing: boolean;
}

/** Says in large type what happens now. A longer sentence gets smaller type, so that the picture stays in place. */
export function Sentence({ data, moment, playing }: SentenceProps): JSX.Element {
  const line: StoryLine | undefined = data.story[data.moments[moment].line];
  const text = textAt(data, moment);
  const stress = line?.stress ?? '';
  const at = stress ? text.indexOf(stress) : -1;
  const size = text.length > 190 ? 'longest' : text.length > 78 ? 'long' : 'short';
  return (
    <p class={`sentence ${size}`} role="status" aria-live={playing ? 'off' : 'polite'}>
      <time>{clockText(data.moments[moment].t)}</time>{' '}
      <span>
        {at < 0 ? text : <>{text.slice(0, at)}<b data-ink={line?.ink}>{stress}</b>{text.slice(at + stress.length)}</>}
      </span>
    </p>
  );
}
