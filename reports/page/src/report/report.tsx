// The page of `fencepost report`: one run, whose data is part of the page.
import type { JSX } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { RunData } from '../data.ts';
import { type Cursor, cursorAt, cursorAtRow, openingCursor } from '../stage/cursor.ts';
import { useDocumentTitle } from '../stage/hooks.ts';
import { OutcomePanel } from '../stage/outcome_panel.tsx';
import { Panel } from '../stage/panel.tsx';
import { membersOfView, membersText, useAddress, viewIn } from '../stage/place.ts';
import { isRevealed, runOf, Stage } from '../stage/stage.tsx';
import { modeText, verdictOf } from '../stage/words.ts';
import { addressOfCursor, cursorOfAddress } from './address.ts';
import { FaultsLine } from './faults_line.tsx';

const presentMembers = () => new URLSearchParams(location.hash);

/** Without a curtain, the page opens where the run failed, or else on its key moment. */
function firstCursor(data: RunData, hasCurtain: boolean): Cursor {
  const run = runOf(data);
  const isBroken = data.verdict === 'FAIL' && run.marks.length > 0;
  const result = isBroken ? cursorAtRow(data, run.opening()) : cursorAt(data, data.key);
  return cursorOfAddress(run, location.hash) ?? (hasCurtain ? openingCursor(data) : result);
}

export function Report({ data, hasCurtain }: { data: RunData; hasCurtain: boolean }): JSX.Element {
  const run = runOf(data);
  const [cursor, setCursor] = useState(() => firstCursor(data, hasCurtain));
  const [lifted, setLifted] = useState(!hasCurtain || location.hash === '#key');
  // Most events have no moment of their own, so the address of such an event opens the lanes.
  const needsLanes = (to: Cursor) => /^#e/.test(location.hash) && cursorAt(data, to.moment).row !== to.row;
  const [lanes, setLanes] = useState(() => needsLanes(cursor) || presentMembers().has('lanes'));
  const [view, onView] = useState(() => viewIn(presentMembers()));
  const revealed = isRevealed({ data, cursor, lifted });
  const title = revealed ? data.title || data.file : 'A simulated Kafka cluster';
  useDocumentTitle(`${title} · seed ${data.seed} · Fencepost`);
  const isEventOfLanes = !run.isFault(cursor.row) && cursorAt(data, cursor.moment).row !== cursor.row;
  const members = { ...membersOfView(view), lanes: lanes && !isEventOfLanes };
  useAddress(addressOfCursor(run, cursor, lanes) + membersText(members));
  useLayoutEffect(() => {
    const follow = () => {
      const to = cursorOfAddress(run, location.hash);
      if (!to) return;
      if (location.hash === '#key') setLifted(true);
      if (needsLanes(to) || presentMembers().has('lanes')) setLanes(true);
      onView((now) => (location.hash.includes('&') ? viewIn(presentMembers()) : now));
      setCursor(to);
    };
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);

  // Only the charts show how a long reassignment goes.
  const isMove = data.overview.series.bytes_moved.filter(Boolean).length > 10;
  const lift = () => setLifted(true);
  const panel = revealed ? (
    <OutcomePanel data={data} moment={cursor.moment} actions={
      <>
        <button class="btn go" onClick={() => { lift(); setCursor(cursorAt(data, data.key)); }}>Key moment</button>
        {lifted && <button class="btn" onClick={() => setLifted(false)}>Lower the curtain</button>}
      </>
    } />
  ) : (
    <Panel tag="Predict, then press Next" title="What will happen next?"
      actions={<><button class="btn" onClick={lift}>Lift the curtain</button><span>It hides the ending.</span></>} />
  );
  const outcome = [verdictOf(data)?.text, data.found.length > 1 && data.found[0]];
  const menus = (
    <>
      <span class="chip">{modeText(data.mode)}</span>
      <span class="chip">Kafka {data.kafka}</span>
      <span class="chip">seed {data.seed}</span>
      {revealed && lanes && <strong>{outcome.filter(Boolean).join(': ')}</strong>}
    </>
  );
  return (
    <Stage {...{ data, cursor, lifted, lanes, view, onView, panel, menus }} heading={title}
      picture={isMove ? 'cluster' : undefined} toolbar={revealed && <FaultsLine data={data} onCursor={setCursor} />}
      onCursor={setCursor} onLift={lift} onLanes={setLanes} />
  );
}
