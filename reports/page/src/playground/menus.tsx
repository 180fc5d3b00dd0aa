// The menus for the mode, the version and the settings. Each change starts a new run.
import type { JSX } from 'preact';
import type { Catalogue, Edit, ResolvedSetting, RunAnswer, SettingChoice } from '../engine/requests.ts';
import { modeText } from '../stage/words.ts';

interface MenusProps {
  catalogue: Catalogue;
  answer: RunAnswer;
  /** `what` names the change for the user. */
  onRestart: (edits: Edit[], what: string) => void;
}

interface SettingProps extends Pick<MenusProps, 'onRestart'> {
  setting: ResolvedSetting;
  choice: SettingChoice;
  isChip?: boolean;
}

function SettingSelect({ setting: { key, value, paths }, choice, isChip, onRestart }: SettingProps): JSX.Element {
  const isListed = choice.values.some((one) => String(one) === String(value));
  const text = (one: unknown) => `${isChip ? `${key}=` : ''}${String(one ?? 'mixed')}`;
  return (
    <select class={isChip ? 'chip' : undefined} aria-label={key} value={String(value)} onChange={(event) => {
      const chosen = choice.values.find((one) => String(one) === event.currentTarget.value);
      if (chosen !== undefined) onRestart(paths.map((path) => ({ path, value: chosen })), `${key}=${String(chosen)}`);
    }}>
      {[...(isListed ? [] : [value]), ...choice.values].map((one) => (
        <option key={String(one)} value={String(one)}>{text(one)}</option>
      ))}
    </select>
  );
}

function settingsOf({ catalogue, answer }: MenusProps): { setting: ResolvedSetting; choice: SettingChoice }[] {
  return catalogue.settings.flatMap((choice) => {
    const setting = answer.settings.find((one) => one.key === choice.key);
    return setting ? [{ setting, choice }] : [];
  });
}

/** What the chips say, as a text: "Kafka 3.9 · ZooKeeper · acks=1". */
export function summaryOf({ run, settings }: RunAnswer): string {
  const acks = settings.filter(({ key }) => key === 'acks').map(({ value }) => `acks=${String(value ?? 'mixed')}`);
  return [`Kafka ${run.kafka}`, modeText(run.mode), ...acks].join(' · ');
}

export function Chips(props: MenusProps): JSX.Element {
  const { catalogue, answer, onRestart } = props;
  const { mode, kafka } = answer.run;
  const versions = catalogue.modes.find((one) => one.mode === mode)?.versions ?? [];
  const acks = settingsOf(props).find(({ setting }) => setting.key === 'acks');
  return (
    <>
      <select class="chip" aria-label="Mode" value={mode}
        onChange={(event) => onRestart(answer.other_mode, event.currentTarget.selectedOptions[0].text)}>
        {catalogue.modes.map((one) => <option key={one.mode} value={one.mode}>{one.label}</option>)}
      </select>
      <select class="chip" aria-label="Version" value={kafka} onChange={({ currentTarget: { value } }) => {
        onRestart([{ path: ['cluster', 'version'], value }], `Kafka ${value}`);
      }}>
        {[...new Set([...versions, kafka])].reverse().map((one) => <option key={one} value={one}>Kafka {one}</option>)}
      </select>
      {acks && <SettingSelect {...acks} isChip onRestart={onRestart} />}
    </>
  );
}

export function Settings(props: MenusProps): JSX.Element {
  return (
    <div class="form">
      <h2>Settings</h2>
      <p>Changing a setting restarts the run. The text of the scenario takes any other setting.</p>
      {settingsOf(props).map(({ setting, choice }) => (
        <label class="field" key={setting.key}>
          <span><b>{setting.key}</b><small>{choice.meaning} Kafka's default is {setting.usual}.</small></span>
          <SettingSelect setting={setting} choice={choice} onRestart={props.onRestart} />
        </label>
      ))}
    </div>
  );
}
