import type { JSX } from 'preact';
import { useSay } from '../stage/language.ts';
import { resizing, togglingGroup, writingRecord } from './changes.ts';
import type { Experiment, Shown } from './experiment.ts';
import { hasGroup } from './scenario_text.ts';
import { type Size, sizeOf, SIZES } from './sizes.ts';

interface ToolProps {
  shown: Shown;
  apply: Experiment['apply'];
}

export function WriteButton({ shown, apply }: ToolProps): JSX.Element {
  const say = useSay();
  return (
    <button class="btn go" disabled={sizeOf(shown, 'Producers')[0] === 0} onClick={() => apply(writingRecord)}>
      {say('Write a record')}
    </button>
  );
}

/** The buttons that build the cluster. */
export function Steppers({ shown, apply }: ToolProps): JSX.Element {
  const step = (size: Size, by: number) => {
    const [, isPossible] = sizeOf(shown, size, by);
    return (
      <button aria-label={`${by < 0 ? 'Fewer' : 'More'} ${size.toLowerCase()}`} aria-disabled={!isPossible}
        onClick={() => apply((now) => resizing(now, size, by))}>{by < 0 ? '−' : '+'}</button>
    );
  };
  const group = (
    <label>
      <input type="checkbox" checked={hasGroup(shown.text)} disabled={sizeOf(shown, 'Consumers')[0] === 0}
        onChange={() => apply(togglingGroup)} />
      Group
    </label>
  );
  return (
    <>
      {SIZES.map((size) => (
        <div key={size} class="stepper" role="group" aria-label={size}>
          {size}<span>{step(size, -1)}<b>{sizeOf(shown, size)[0]}</b>{step(size, 1)}</span>
          {size === 'Consumers' && group}
        </div>
      ))}
    </>
  );
}
