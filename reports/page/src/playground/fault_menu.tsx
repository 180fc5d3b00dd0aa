import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import './playground.css';
import type { RunData, Target } from '../data.ts';
import type { FaultKind } from '../engine/requests.ts';
import { useSay } from '../stage/language.ts';
import { Item, Popup } from '../stage/popup.tsx';
import { runOf } from '../stage/stage.tsx';
import { FaultForm, nodesOf } from './fault_form.tsx';
import type { FaultMembers } from './scenario_text.ts';

interface Offer {
  title: string;
  note: string;
  members: FaultMembers;
}

function nameOf(target: Target): string {
  if (target.kind === 'link') return `the link between ${target.from} and ${target.to}`;
  return target.kind === 'rack' ? `rack ${target.name}` : target.name;
}

/** The chosen nodes, and the nodes on the other side of a network fault. */
function sidesOf(data: RunData, target: Target): [string[], string[]] {
  if (target.kind === 'link') return [[target.from], [target.to]];
  const chosen = target.kind === 'rack' ? target.nodes : [target.name];
  return [chosen, nodesOf(data).map((node) => node.name).filter((name) => !chosen.includes(name))];
}

function linkOffers(sides: string[][]): Offer[] {
  return [
    { title: 'Cut for 20 s', note: 'no packet gets through', members: { cut: sides, for: '20s' } },
    { title: 'Delay for 20 s', note: 'packets take 2 s longer', members: { delay: sides, by: '2s', for: '20s' } },
    { title: 'Reset', note: 'the connections close', members: { reset: sides } },
  ];
}

/** The common faults that can have an effect on the chosen nodes at a row. */
function nodeOffers(data: RunData, row: number, sides: [string[], string[]], subscribers: string[]): Offer[] {
  const { fields } = runOf(data);
  const nodes = data.nodes.flatMap((node, id) => {
    const field = fields.find(id, 'process');
    return sides[0].includes(node.name) ? [{ ...node, process: field ? fields.at(field, row) : 'running' }] : [];
  });
  const who = sides[0].length === 1 ? sides[0][0] : sides[0];
  const allAre = (process: string) => nodes.every((node) => node.process === process);
  const crash = { title: 'Crash', note: 'the process dies', members: { crash: who } };
  if (allAre('down')) return [{ title: 'Start', note: 'the process starts again', members: { start: who } }];
  if (allAre('paused')) return [{ title: 'Resume', note: 'the process goes on', members: { resume: who } }, crash];
  const canStop = nodes.every(({ kind, name }) =>
    kind === 'broker' || kind === 'controller' || subscribers.includes(name));
  return [
    crash,
    { title: 'Pause for 20 s', note: 'freezes, then goes on', members: { pause: who, for: '20s' } },
    { title: 'Cut off for 20 s', note: 'from all other nodes', members: { cut: sides, for: '20s' } },
    canStop
      ? { title: 'Restart', note: 'shuts down, back after 10 s', members: { stop: who, for: '10s' } }
      : { title: 'Restart', note: 'dies, back after 10 s', members: { crash: who, for: '10s' } },
  ];
}

interface FaultMenuProps {
  kinds: FaultKind[];
  data: RunData;
  /** The row at the cursor. A node that is down there is offered Start, and a paused node is offered Resume. */
  row: number;
  /** The members of groups, which are the only clients that can shut down cleanly. */
  subscribers?: string[];
  target: Target;
  place: DOMRect;
  onFault: (members: FaultMembers, restarts: boolean) => void;
  onClose: () => void;
}

export function FaultMenu(props: FaultMenuProps): JSX.Element {
  const { kinds, data, row, subscribers = [], target, place, onFault, onClose } = props;
  const [page, setPage] = useState<'common' | 'all' | FaultKind>('common');
  const sides = sidesOf(data, target);
  const say = useSay();
  const label = say(`Break ${nameOf(target)}`);
  const choose = (members: FaultMembers, restarts = false) => {
    onClose();
    onFault(members, restarts);
  };
  const offers = target.kind === 'link' ? linkOffers(sides) : nodeOffers(data, row, sides, subscribers);
  const ofMode = kinds.filter((kind) => kind.modes.some((mode) => mode === data.mode));
  return (
    <Popup label={label} near={page === 'common' ? place : undefined} onClose={onClose} key={String(page)}>
      {page === 'common' && (
        <>
          <h2>{label}</h2>
          {offers.map(({ title, note, members }) => (
            <Item key={title} title={say(title)} note={say(note)} onClick={() => choose(members)} />
          ))}
          <Item title={say('More…')} note={say('power loss, slow disk, elections')} onClick={() => setPage('all')} />
        </>
      )}
      {page === 'all' && (
        <div class="choices">
          <h2>All faults and actions</h2>
          {ofMode.map((kind) => (
            <Item key={kind.kind} title={kind.label} note={kind.meaning} onClick={() => setPage(kind)} />
          ))}
        </div>
      )}
      {typeof page === 'object' && (
        <FaultForm kind={page} data={data} sides={sides} onBack={() => setPage('all')}
          onFault={(members) => choose(members, page.restarts)} />
      )}
    </Popup>
  );
}
