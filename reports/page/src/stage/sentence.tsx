import type { JSX } from 'preact';
import { useContext } from 'preact/hooks';
import type { Moment, RunData, StoryLine } from '../data.ts';
import { translate } from '../korean/translate.ts';
import { clusterAt } from '../picture/scene.ts';
import { LanguageContext } from './language.ts';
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

export interface SentenceProps extends Headline {
  t: number;
  /** Renders a piece of the text. */
  textAs?: (text: string) => JSX.Element;
  /** A screen reader does not read out the moments that pass while the run plays. */
  playing: boolean;
}

const unbroken = (text: string) => <Unbroken text={text} />;

/** Says in large type what happens now. A longer sentence gets smaller type, so that the picture stays in place. */
export function Sentence({ t, playing, steady, textAs = unbroken, ...own }: SentenceProps): JSX.Element {
  const wanted = useContext(LanguageContext);
  const headline = playing && steady ? steady : own;
  const { ink, language = wanted } = headline;
  const { text, stress } = headline.language ? headline : translate(headline.text, wanted, headline.stress);
  const at = stress ? text.indexOf(stress) : -1;
  const size = text.length > 190 ? 'longest' : text.length > 78 ? 'long' : 'short';
  return (
    <p class={`sentence ${size}`} role="status" aria-live={playing ? 'off' : 'polite'}>
      <time>{clockText(t)}</time>{' '}
      <span lang={language}>
        {textAs(at < 0 ? text : text.slice(0, at))}
        {at >= 0 && <b data-ink={ink}>{textAs(stress)}</b>}
        {at >= 0 && textAs(text.slice(at + stress.length))}
      </span>
    </p>
  );
}
