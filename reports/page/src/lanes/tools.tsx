import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { RunData } from '../data.ts';
import { useKeys } from '../stage/hooks.ts';
import { type Filter, LEVELS } from './filter.ts';
import { Help } from './help.jsx';
import type { Viewport } from './span.ts';

interface ToolsProps {
  data: RunData;
  filter: Filter;
  viewport: Viewport;
  onFilter: (change: Partial<Filter>) => void;
  /** Goes to a result of the search. */
  onFind: () => void;
}

/** The search, the filters and the zoom of the lanes. */
export function Tools({ data, filter, viewport: { zoom, pan, fit }, onFilter, onFind }: ToolsProps): JSX.Element {
  const search = useRef<HTMLInputElement>(null);
  const [help, setHelp] = useState(false);
  useKeys({
    '/': () => {
      search.current?.focus();
      search.current?.select();
    },
    f: () => onFilter({ level: (filter.level + 1) % LEVELS.length }),
    p: () => document.getElementById('partitions')?.focus(),
    '+': () => zoom(0.5), '=': () => zoom(0.5), '-': () => zoom(2), 0: fit,
    '[': () => pan(-0.25), ']': () => pan(0.25), '?': () => setHelp(true),
  });
  const searchKey = (event: KeyboardEvent) => {
    if (event.key === 'Enter') onFind();
    if (event.key !== 'Escape') return;
    onFilter({ search: '' });
    search.current?.blur();
  };
  return (
    <div class="tools" role="group" aria-label="Search and filter">
      <input ref={search} type="search" placeholder="Search, e.g. b2 isr  (/)" aria-label="Search events"
        value={filter.search} onKeyDown={searchKey}
        onInput={(event) => onFilter({ search: event.currentTarget.value })} />
      <label>
        Show <select value={filter.level} onChange={(event) => onFilter({ level: Number(event.currentTarget.value) })}>
          {LEVELS.map((name, i) => <option key={name} value={i}>{name}</option>)}
        </select>
      </label>
      <label>
        of <select value={filter.node} aria-label="Of which node"
          onChange={(event) => onFilter({ node: Number(event.currentTarget.value) })}>
          <option value={-1}>all nodes</option>
          {data.nodes.map((node, i) => <option key={node.name} value={i}>{node.name}</option>)}
        </select>
      </label>
      <span class="zoom" role="group" aria-label="Zoom">
        Zoom <button onClick={() => zoom(2)} aria-label="Out" title="More time (-)">−</button>
        <button onClick={() => zoom(0.5)} aria-label="In" title="Less time (+)">+</button>
        <button onClick={fit} title="The whole run (0)">Whole run</button>
      </span>
      <button onClick={() => setHelp(true)} aria-haspopup="dialog">Keys <kbd>?</kbd></button>
      {help && <Help close={() => setHelp(false)} />}
    </div>
  );
}
