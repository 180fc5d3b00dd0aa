import type { JSX } from 'preact';
import type { Target } from '../data.ts';
import type { Embedded } from '../engine/requests.ts';
import { useSay } from '../stage/language.ts';
import { Popup } from '../stage/popup.tsx';
import { addingFault, movingFault, removingFault, restarting } from './changes.ts';
import type { Action, Shown } from './experiment.ts';
import { FaultList, TimingForm } from './fault_list.tsx';
import { FaultMenu } from './fault_menu.tsx';
import { Library } from './library.tsx';
import { Settings } from './menus.tsx';
import { subscriberNames } from './scenario_text.ts';
import { Share, type ShareProps } from './share.tsx';

/** The popup that is open, and the place that it belongs to. */
export type Dialog = { place: DOMRect } & (
  | { name: 'Library' | 'Settings' | 'Faults' | 'Share' }
  | { name: 'Break'; target: Target }
  | { name: 'Fault'; of: number }
);

interface DialogsProps {
  dialog: Dialog;
  embedded: Embedded;
  shown: Shown;
  share: ShareProps;
  onChange: (change: Action) => void;
  onDialog: (dialog?: Dialog) => void;
}

export function Dialogs({ dialog, embedded, shown, share, onChange, onDialog }: DialogsProps): JSX.Element {
  const { catalogue, library } = embedded;
  const { answer, cursor } = shown;
  const { place } = dialog;
  const say = useSay();
  const close = () => onDialog(undefined);
  const finish = (change: Action) => {
    close();
    onChange(change);
  };
  if (dialog.name === 'Break') {
    return (
      <FaultMenu kinds={catalogue.faults} data={answer.run} row={cursor.row} target={dialog.target} place={place}
        subscribers={subscriberNames(shown.text)}
        onFault={(members, restarts) => onChange((now) => addingFault(now, members, restarts))} onClose={close} />
    );
  }
  const fault = dialog.name === 'Fault' && answer.faults[dialog.of];
  return (
    <Popup key={dialog.name} label={say(dialog.name)} near={place} onClose={close}>
      {dialog.name === 'Library' && <Library library={library} onLeave={close} />}
      {dialog.name === 'Share' && <Share {...share} />}
      {dialog.name === 'Faults' && (
        <FaultList faults={answer.faults} onChoose={(of) => onDialog({ name: 'Fault', of, place })} />
      )}
      {dialog.name === 'Settings' && (
        <Settings {...{ catalogue, answer }} onRestart={(...how) => onChange((now) => restarting(now, ...how))} />
      )}
      {fault && (
        <TimingForm fault={fault} canLast={catalogue.faults.some((kind) => kind.kind === fault.kind && kind.can_last)}
          onTiming={(timing) => finish((now) => movingFault(now, fault.index, timing))}
          onRemove={() => finish((now) => removingFault(now, fault.index))} />
      )}
    </Popup>
  );
}
