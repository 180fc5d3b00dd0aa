// Which rows the lanes list, draw and step through.
import { useMemo } from 'preact/hooks';
import type { Run } from './run.js';

export const LEVELS = ['changes', 'messages', 'everything'];

export interface Filter {
  /** An index into `LEVELS`. */
  level: number;
  /** The index of a node, or -1 for all nodes. */
  node: number;
  search: string;
}

function searchTextOf(run: Run, row: number): string {
  const facts = run.factsOf(row).map((fact) => `${fact.name} ${Object.values(fact.fields).join(' ')}`);
  return `${run.whoOf(row)} ${run.label(row)} ${facts.join(' ')}`.toLowerCase();
}

/** Returns the words of the search, and the rows that pass the filter in ascending order. */
export function useChosenRows(run: Run, { level, node, search }: Filter): { wanted: string[]; rows: Int32Array } {
  const texts = useMemo<string[]>(() => [], [run]);
  return useMemo(() => {
    const wanted = search.toLowerCase().split(/\s+/).filter(Boolean);
    const rows: number[] = [];
    for (let row = 0; row < run.count; row++) {
      // A search looks at every event, whatever the level is.
      if (wanted.length === 0 && run.level[row] > level) continue;
      if (node >= 0 && run.node[row] !== node && run.peer[row] !== node && !run.isFault(row)) continue;
      if (wanted.every((word) => (texts[row] ??= searchTextOf(run, row)).includes(word))) rows.push(row);
    }
    return { wanted, rows: Int32Array.from(rows) };
  }, [run, level, node, search]);
}
