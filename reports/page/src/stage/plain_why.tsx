// "Why?" beside a picture: the story lines and the rules behind a moment. The lanes list single events instead.
import type { JSX } from 'preact';
import type { RunData } from '../data.ts';
import type { Run } from '../lanes/run.js';
import { clusterAt } from '../picture/scene.ts';
import { useSay } from './language.ts';
import { Sheet } from './sheet.tsx';
import { type Causes, type Explain, useCauses } from './why.tsx';
import { clockText } from './words.ts';

const SENTENCES_MAX = 6;
const CLOSING_MAX = 3;

/** Intl.Segmenter would not split here, because a name such as b1 begins a sentence with a small letter. */
export const sentencesIn = (text: string): string[] => text.split(/(?<=[.!?]) |(?<=。)/).filter(Boolean);

/** What a lesson adds. While a question is open, the rules stay hidden, because they would answer it. */
export interface WhyOfLesson {
  hidesRules?: boolean;
  /** The moment that proves the answer, and the lesson's own reason for that answer. */
  moment?: number;
  reason?: string;
  /** What the run shows at that moment, if the moment's own sentence is about something else. */
  finding?: string;
  /** The lesson's own steps. They replace the story and the rules. */
  told?: { moment: number; text: string }[];
}

/** The story lines behind a moment, the most important first. `causes` belong to the row of the moment's own line. */
export function linesBehind(data: RunData, moment: number, causes?: Causes): number[] {
  const { line } = data.moments[moment];
  const traced = causes?.lines.filter((one) => one < line) ?? [];
  const earlier = traced.length > 0 ? traced : clusterAt(data.scene, moment).lines ?? [];
  return [...new Set([...(line < 0 ? [] : [line]), ...earlier])];
}

interface PlainWhyProps extends WhyOfLesson {
  run: Run;
  moment: number;
  current: number;
  explain?: Explain;
  onMoment: (moment: number) => void;
  onClose: () => void;
}

export function PlainWhy(props: PlainWhyProps): JSX.Element {
  const { run, moment, current, hidesRules, reason = '', finding, told, onMoment, onClose } = props;
  const data: RunData = run.data;
  const say = useSay();
  const row = data.story[data.moments[moment].line]?.row;
  const causes = useCauses(run, row ?? 0, row === undefined || told ? undefined : props.explain);
  const { reasons } = clusterAt(data.scene, moment);
  const candidates = linesBehind(data, moment, typeof causes === 'string' || row === undefined ? undefined : causes);
  const closing = sentencesIn(reason).slice(0, CLOSING_MAX);
  const room = SENTENCES_MAX - closing.length;
  const allRules = hidesRules || told ? [] : finding ? [say(finding)] : reasons.map(say);
  const rules = allRules.slice(0, room - Math.min(3, candidates.length));
  const steps = told ?? candidates.slice(0, room - rules.length).sort((a, b) => a - b).map((line) => ({
    moment: data.moments.findIndex((stop) => stop.line === line),
    text: say(sentencesIn(data.story[line].sentence)[0]),
  }));
  return (
    <Sheet title={say('Why?')} onClose={onClose}>
      <div class="side-body reading plain-why" tabIndex={0} role="group" aria-label={say('The reasons')}>
        {typeof causes === 'string' ? <p>{say(causes)}</p> : (
          <ol class="steps">
            {steps.map(({ moment: at, text }) => (
              <li key={`${at} ${text}`} aria-current={at === current ? 'step' : undefined}>
                <button onClick={() => onMoment(at)}>
                  <time>{clockText(data.moments[at].t)}</time><span>{text}</span>
                </button>
              </li>
            ))}
            {[...rules, ...closing].map((text) => <li key={text} class="reason">{text}</li>)}
          </ol>
        )}
        {steps.length + reasons.length + closing.length === 0 && <p>{say('No fault has happened so far.')}</p>}
        {hidesRules && <p>{say('The rest would give the answer away.')}</p>}
      </div>
    </Sheet>
  );
}
