// "Why?" beside a picture: the story lines and the rules behind a moment. The lanes list single events instead.
import type { JSX } from 'preact';
import type { RunData } from '../data.ts';
import type { Run } from '../lanes/run.js';
import { clusterAt } from '../picture/scene.ts';
import { Sheet } from './sheet.tsx';
import { type Explain, useCauses } from './why.tsx';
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
  const { run, moment, current, hidesRules, reason = '', finding, explain, onMoment, onClose } = props;
  const data: RunData = run.data;
  const { line } = data.moments[moment];
  const row = data.story[line]?.row;
  const causes = useCauses(run, row ?? 0, row === undefined ? undefined : explain);
  const state = clusterAt(data.scene, moment);
  const traced = typeof causes === 'string' || row === undefined ? [] : causes.lines.filter((one) => one < line);
  const candidates = [...new Set([...(line < 0 ? [] : [line]), ...(traced.length > 0 ? traced : state.lines ?? [])])];
  const closing = sentencesIn(reason).slice(0, CLOSING_MAX);
  const room = SENTENCES_MAX - closing.length;
  const rules = hidesRules ? [] : (finding ? [finding] : state.reasons).slice(0, room - Math.min(2, candidates.length));
  const lines = candidates.slice(0, room - rules.length).sort((a, b) => a - b);
  return (
    <Sheet title="Why?" onClose={onClose}>
      <div class="side-body reading plain-why" tabIndex={0} role="group" aria-label="The reasons">
        {typeof causes === 'string' ? <p>{causes}</p> : (
          <ol class="steps">
            {lines.map((one) => (
              <li key={one} aria-current={data.moments[current].line === one ? 'step' : undefined}>
                <button onClick={() => onMoment(data.moments.findIndex((stop) => stop.line === one))}>
                  <time>{clockText(data.story[one].t)}</time><span>{sentencesIn(data.story[one].sentence)[0]}</span>
                </button>
              </li>
            ))}
            {[...rules, ...closing].map((text) => <li key={text} class="reason">{text}</li>)}
          </ol>
        )}
        {lines.length + state.reasons.length + closing.length === 0 && <p>No fault has happened so far.</p>}
        {hidesRules && <p>The rest would give the answer away.</p>}
      </div>
    </Sheet>
  );
}
