// The range of the harm over many moments, and the remedies of `fencepost why`.
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Engine } from '../engine/client.ts';
import type { AdviceAnswer, RangeAnswer, Remedy } from '../engine/requests.ts';
import { problemText } from './explain.ts';
import type { Variant } from './two_runs.tsx';

const TIME_LIMIT_SECONDS = 180;

export interface Findings {
  text: string;
  range?: RangeAnswer;
  advice?: AdviceAnswer;
  problem?: string;
}

/** The trials get a worker of their own, so that a click in the playground does not wait for them. */
export function useFindings(module: string, text: string, isWanted: boolean): Findings {
  const [last, setLast] = useState<Findings>({ text });
  const findings = last.text === text ? last : { text };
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
  return findings;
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
}

export function WhatHelps({ findings, own, onApply, onCompare }: WhatHelpsProps): JSX.Element {
  const { range, advice, problem } = findings;
  return (
    <div class="side-body what-helps" tabIndex={0} role="group" aria-label="Range and remedies">
      {range && <h3>{range.range}</h3>}
      {range && [`${range.settings} ${range.tried}`, ...range.caveats].map((line) => <p key={line}>{line}</p>)}
      <p role="status">{problem ?? advice?.note ?? (range ? 'Trying what helps…' : 'Trying other moments…')}</p>
      {advice?.remedies.map((remedy) => (
        <div class="remedy" key={remedy.change} role="group" aria-label={remedy.change}>
          {remedy.is_trade_off && <p data-ink="warn">A trade-off that weakens durability</p>}
          <b>{remedy.change}</b>
          <p class="effect">{remedy.harm}: <b>{remedy.after}</b> instead of {remedy.before}</p>
          <p class="price">The price: {remedy.price}.</p>
          <button class="btn go" onClick={() => onApply(variantOf(remedy))}>Apply</button>
          <button class="btn" onClick={() => onCompare(remedy.change)}>Compare</button>
        </div>
      ))}
      <select class="chip" aria-label="Compare your own change"
        onChange={(event) => onCompare(event.currentTarget.value)}>
        <option selected disabled>Compare your own change…</option>
        {own.map(({ label }) => <option key={label}>{label}</option>)}
      </select>
    </div>
  );
}
