import type { JSX } from 'preact';
import type { Moment, RunData, StoryLine } from '../data.ts';
import { clusterAt } from '../picture/scene.ts';
import { isRoutine, isSkipped } from './pace.ts';
import { Unbroken } from './unbroken.tsx';
import { clockText } from './words.ts';

export function sentenceOf(line: StoryLine): string {
  return line.sentence || `${line.who}: ${line.what}`;
}

export interface Headline {
  text: string;
  stress: string;
  ink?: string;
  /** The language of a text that is not the story's English. */
  language?: string;
  /** Replaces the headline of a routine moment while Play runs. */
  steady?: Headline;
}

/** The Cluster view speaks of the whole cluster, unless something happens that it shows. */
export function headlineAt(data: RunData, moment: number, isOfCluster: boolean, skips: Moment['kind'][]): Headline {
  const { line, says = '', remark, kind } = data.moments[moment];
  if (line >= 0) {
    const told = data.story[line];
    return { text: sentenceOf(told) + (remark ? ` ${remark}` : ''), stress: told.stress, ink: told.ink };
  }
  const { stress = '', rest = '', tone: ink } = clusterAt(data.scene, moment).headline;
  const ofCluster = { text: (moment === data.moments.length - 1 ? 'The run ends. ' : '') + stress + rest, stress, ink };
  if (isOfCluster && (!kind || isSkipped(data.moments[moment], skips))) return ofCluster;
  return { text: says, stress, ink, steady: isRoutine(data.moments[moment]) ? ofCluster : undefined };
}

interface SentenceProps extends Headline {
  t: number;
  /** A screen reader does not read out the moments that pass while the run plays. */
  playing: boolean;
}

/** Says in large type what happens now. A longer sentence gets smaller type, so that the picture stays in place. */
export function Sentence({ t, playing, steady, ...own }: SentenceProps): JSX.Element {
  const { text, stress, ink, language = 'en' } = playing && steady ? steady : own;
  const at = stress ? text.indexOf(stress) : -1;
  const size = text.length > 190 ? 'longest' : text.length > 78 ? 'long' : 'short';
  return (
    <p class={`sentence ${size}`} role="status" aria-live={playing ? 'off' : 'polite'}>
      <time>{clockText(t)}</time>{' '}
      <span lang={language}>
        <Unbroken text={at < 0 ? text : text.slice(0, at)} />
        {at >= 0 && <b data-ink={ink}><Unbroken text={stress} /></b>}
        {at >= 0 && <Unbroken text={text.slice(at + stress.length)} />}
      </span>
    </p>
  );
}
