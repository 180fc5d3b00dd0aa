import type { JSX } from 'preact';
import type { PlannedFault } from '../engine/requests.ts';
import { useSay } from '../stage/language.ts';
import { Item } from '../stage/popup.tsx';
import { clockText, SECOND } from '../stage/words.ts';
import type { Timing } from './scenario_text.ts';

interface FaultListProps {
  faults: PlannedFault[];
  onChoose: (of: number) => void;
}

/** All faults of the scenario, including those that the time bar does not show now. */
export function FaultList({ faults, onChoose }: FaultListProps): JSX.Element {
  return (
    <div class="choices">
      <h2>Faults of this scenario</h2>
      {faults.every((fault) => fault.index < 0) && <p>There is no fault yet. Choose a node to add one.</p>}
      {faults.map((fault, of) => fault.index >= 0 && (
        <Item key={of} title={fault.text} onClick={() => onChoose(of)}
          note={fault.at === undefined ? 'when its condition is met' : `at ${clockText(fault.at)}`} />
      ))}
    </div>
  );
}

interface TimingFormProps {
  fault: PlannedFault;
  canLast: boolean;
  onTiming: (timing: Timing) => void;
  onRemove: () => void;
}

export function TimingForm({ fault, canLast, onTiming, onRemove }: TimingFormProps): JSX.Element {
  const say = useSay();
  const seconds = (us?: number) => (us === undefined ? '' : String(us / SECOND));
  return (
    <form class="form" onSubmit={(event) => {
      event.preventDefault();
      const form = new FormData(event.currentTarget);
      const read = (key: string) => Math.round(Number(form.get(key)) * SECOND);
      onTiming({ at: read('at'), lasts: form.get('lasts') ? read('lasts') : undefined });
    }}>
      <h2>{say(fault.text)}</h2>
      <label class="field">
        {say('Starts at (seconds)')}
        <input name="at" type="number" step="any" required defaultValue={seconds(fault.at)} />
      </label>
      {canLast && (
        <label class="field">
          {say('Lasts (seconds)')}
          <input name="lasts" type="number" step="any" min="0" placeholder={say('for ever')}
            defaultValue={seconds(fault.lasts)} />
        </label>
      )}
      <div class="popup-actions">
        <button class="btn go">{say('Change')}</button>
        <button class="btn" type="button" onClick={onRemove}>{say('Remove')}</button>
      </div>
    </form>
  );
}
