// The range of the harm over many moments, and the remedies of `fencepost why`.
import { Fragment, type JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import './what_helps.css';
import { Engine } from '../engine/client.ts';
import type { AdviceAnswer, Edit, Harm, HarmRange, RangeAnswer, Remedy } from '../engine/requests.ts';
import { useSay } from '../stage/language.ts';
import { problemText } from './explain.ts';
import { copyText } from './share.tsx';
import type { Variant } from './two_runs.tsx';

const TIME_LIMIT_SECONDS = 180;
const NO_HARM: HarmRange = { text: '0', least: 0, most: 0, is_open: false };

export interface Findings {
  text: string;
  range?: RangeAnswer;
  advice?: AdviceAnswer;
  problem?: string;
  /** The harms that the scenario had before its last changes. */
  earlier?: Harm[];
}

/** The trials get a worker of their own, so that a click in the playground does not wait for them. */
export function useFindings(module: string, text: string, isWanted: boolean): Findings {
  const [last, setLast] = useState<Findings>({ text });
  const findings = last.text === text ? last : { text };
  const earlier = useRef<Harm[]>(undefined);
  if (last.text !== text) earlier.current = last.range?.harms;
  useEffect(() => {
    if (!isWanted || findings.advice) return undefined;
    const engine = new Engine(module, TIME_LIMIT_SECONDS);
    const search = async () => {
      const first = await engine.ask('range', { text });
      if (first.kind === 'problems') setLast({ text, problem: problemText(first.problems[0]) });
      if (first.kind !== 'answer') return;
      const range = first.answer;
      setLast({ text, range });
      const second = await engine.ask('advice', { text });
      if (second.kind === 'problems') setLast({ text, range, problem: problemText(second.problems[0]) });
      if (second.kind === 'answer') setLast({ text, range, advice: second.answer });
    };
    void search().then(() => engine.close());
    return () => engine.close();
  }, [text, isWanted]);
  return { ...findings, earlier: earlier.current };
}

export const variantOf = ({ change, edits }: Remedy): Variant => ({
  before: 'as it is', label: change, noun: change.startsWith('--') ? change : 'this remedy', edits,
});

interface WhatHelpsProps {
  findings: Findings;
  /** The changes that the user can compare besides the remedies. */
  own: Variant[];
  onApply: (variant: Variant) => void;
  onCompare: (label: string) => void;
  /** Plays the run in which a harm is worst. */
  onPlay: (edits: Edit[], harm: string) => void;
}

interface BarProps {
  label: string;
  range: HarmRange;
  /** The value at which a bar fills its track. */
  scale: number;
  isBetter?: boolean;
}

/** The solid part is the harm at the best moment, and the pale part reaches to the worst moment. */
function Bar({ label, range: { text, least, most, is_open: isOpen }, scale, isBetter }: BarProps): JSX.Element {
  const say = useSay();
  const width = (value: number) => `${(100 * value) / Math.max(1, scale)}%`;
  return (
    <div class={isBetter ? 'harm-bar better' : 'harm-bar'}>
      <span>{say(label)}</span>
      <b>{say(text)}</b>
      <i aria-hidden="true">
        <i class={isOpen ? 'most open' : 'most'} style={{ width: width(most) }} />
        <i class="least" style={{ width: width(least) }} />
      </i>
    </div>
  );
}

interface HarmsProps extends Pick<WhatHelpsProps, 'onPlay'> {
  answer: RangeAnswer;
  earlier?: Harm[];
}

/** A harm that the last change has removed keeps its bar, which then shows 0. */
function Harms({ answer, earlier = [], onPlay }: HarmsProps): JSX.Element {
  const { harms, range, caveats } = answer;
  const say = useSay();
  const gone = earlier.filter(({ label }) => harms.every((one) => one.label !== label));
  const scaleOf = (isTime: boolean) =>
    Math.max(...harms.filter((one) => one.is_time === isTime).map((one) => one.most));
  return (
    <div class="harms">
      <h3>{say('The same failure at other moments')}</h3>
      {gone.map(({ label }) => <Bar key={label} label={label} range={NO_HARM} scale={1} isBetter />)}
      {harms.map(({ worst_run: edits, ...harm }) => (
        <Fragment key={harm.label}>
          <Bar label={harm.label} range={harm} scale={scaleOf(harm.is_time)} />
          {edits && (
            <p class="spared" role="group" aria-label={say(harm.label)}>
              {say('Your run did not have this.')}
              <button class="btn" onClick={() => onPlay(edits, harm.label)}>{say('Play a run that has it')}</button>
            </p>
          )}
        </Fragment>
      ))}
      <p>{say(harms.length === 0 ? range : 'Each bar is solid up to the best run, and ends at the worst run.')}</p>
      {caveats.map((line) => <p key={line}>{say(line)}</p>)}
    </div>
  );
}

function CopyButton({ text }: { text: string }): JSX.Element {
  const [label, setLabel] = useState('Copy');
  const say = useSay();
  const copy = async () => setLabel(await copyText(text) ? 'Copied' : 'Select it to copy');
  return <button class="quiet" aria-live="polite" onClick={() => void copy()}>{say(label)}</button>;
}

function Offer({ remedy, onApply, onCompare }: Pick<WhatHelpsProps, 'onApply' | 'onCompare'> & { remedy: Remedy }) {
  const { sentence, change, options, harm, before, after, price } = remedy;
  const scale = Math.max(before.most, after.most);
  const say = useSay();
  return (
    <div class="remedy" role="group" aria-label={say(sentence)}>
      {remedy.is_trade_off && <p data-ink="warn">{say('A trade-off that weakens durability')}</p>}
      <div class="remedy-head">
        <h3>{say(sentence)}</h3>
        <button class="btn go" onClick={() => onApply(variantOf(remedy))}>{say('Apply')}</button>
      </div>
      <Bar label={`${harm}, now`} range={before} scale={scale} />
      <Bar label="with the change" range={after} scale={scale} isBetter />
      {!remedy.is_seen && <p>{say('Your run was spared by its timing, so these figures come from other runs.')}</p>}
      <p>{say(`The price: ${price}.`)}</p>
      <div class="option"><code>{change}</code>{options && <CopyButton text={options} />}</div>
      {remedy.is_seen && <button class="btn" onClick={() => onCompare(change)}>{say('Compare')}</button>}
    </div>
  );
}

export function WhatHelps({ findings, own, onApply, onCompare, onPlay }: WhatHelpsProps): JSX.Element {
  const { range, advice, problem, earlier } = findings;
  const say = useSay();
  const [best, ...others] = (advice?.remedies ?? [])
    .map((remedy) => <Offer key={remedy.change} {...{ remedy, onApply, onCompare }} />);
  return (
    <div class="side-body what-helps" tabIndex={0} role="group" aria-label={say('Range and remedies')}>
      {best}
      <p role="status">{say(problem ?? advice?.note ?? (range ? 'Trying what helps…' : 'Trying other moments…'))}</p>
      {range && <Harms answer={range} {...{ earlier, onPlay }} />}
      {advice && advice.moments > 1 && advice.remedies.length > 0 && (
        <p class="remedy-moments">
          {say(`Each change was tried at ${advice.moments} moments, so its range can differ.`)}
        </p>
      )}
      {others}
      {range && (
        <details>
          <summary>{say('The measurement in words')}</summary>
          <p class="range-words">{range.range}</p>
          <p>{range.settings} {range.tried}</p>
        </details>
      )}
      <select class="chip" aria-label={say('Compare your own change')}
        onChange={(event) => onCompare(event.currentTarget.value)}>
        <option selected disabled>{say('Compare your own change')}</option>
        {own.map(({ label }) => <option key={label}>{label}</option>)}
      </select>
    </div>
  );
}
