// The second view of a run: every event on one lane for each node, with lists, a search and the details of one event.
import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import './lanes.css';
import { Details } from './details.jsx';
import { type Filter, useChosenRows } from './filter.ts';
import { Invariants, Rows, Story } from './lists.jsx';
import { Picture } from './picture.jsx';
import { after, type Run } from './run.js';
import { useViewport } from './span.ts';
import { Steps } from './steps.tsx';
import { type Tab, Tabs } from './tabs.tsx';
import { Tools } from './tools.tsx';

interface LanesProps {
  run: Run;
  row: number;
  /** The last row that the cursor may reach. */
  lastRow: number;
  /** The last row that the curtain does not hide. Infinity also shows the outcome. */
  horizon: number;
  beside: ComponentChildren;
  onRow: (row: number) => void;
  onLift?: () => void;
}

export function Lanes({ run, row, lastRow, horizon, beside, onRow: go, onLift }: LanesProps): JSX.Element {
  const isOpen = horizon === Infinity;
  const [filter, setFilter] = useState<Filter>({ level: 0, node: -1, search: '' });
  const [tab, setTab] = useState<Tab>('story');
  const viewport = useViewport(run, row, isOpen);
  const { wanted, rows } = useChosenRows(run, filter);
  const seen: Run = useMemo(() => (isOpen ? run : run.upTo(horizon)), [run, horizon]);
  const chosen = useMemo(() => rows.subarray(0, after(rows, horizon)), [rows, horizon]);
  // Steps may lead under the curtain, but a search must not tell that it has a result there.
  const isSearch = wanted.length > 0;
  const reachable = isSearch ? chosen : rows.subarray(0, after(rows, lastRow));
  const find = () => go(chosen[after(chosen, row)] ?? chosen[isOpen ? 0 : after(chosen, row - 1) - 1] ?? row);
  const onFilter = (change: Partial<Filter>) => {
    setFilter((now) => ({ ...now, ...change }));
    if (change.search) setTab('events');
  };
  const count = chosen.length.toLocaleString('en');
  return (
    <>
      <main class="lanes-frame">
        <div class="lanes-view">
          <Tools data={run.data} filter={filter} viewport={viewport} onFilter={onFilter} onFind={find} />
          <Picture {...{ row, chosen, isSearch, go }} {...viewport} run={seen} />
          <aside>
            <Tabs tab={tab} onTab={setTab} names={['Story', `Events (${count})`, 'Invariants']} />
            <div id="list" role="tabpanel" aria-labelledby={`tab-${tab}`}>
              {tab === 'story' && <Story {...{ row, go }} run={seen} />}
              {tab === 'events' && <Rows {...{ row, go, chosen, wanted }} run={seen} />}
              {tab === 'invariants' && <Invariants run={seen} go={go} />}
            </div>
            <p class="behind" hidden={isOpen}>
              The curtain hides later events. {onLift && <button onClick={onLift}>Lift the curtain</button>}
            </p>
            <Details {...{ row, go }} run={seen} />
          </aside>
          <div class="unseen" role="status">{isSearch && `${count} events found`}</div>
        </div>
        {beside}
      </main>
      <Steps {...{ run, seen, row, go }} rows={reachable} />
    </>
  );
}
