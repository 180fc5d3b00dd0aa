// Where the columns of a board stand. All logs of a board share them.

/** A log is at least this many records wide, so that cells stay in place while a short log grows. */
const ROOM = 16;
/** The same for the metadata log of a course, whose records have words. */
export const ROOM_FOR_WORDS = 9;
const FOLD_WIDTH = 2;
/** The room after the last column, for a reader at the end of the log. */
const MARGIN = 0.6;

export interface Columns {
  /** The offsets at the edges of the columns. */
  edges: number[];
  /** The places of the edges, in percent of the log's width. */
  places: number[];
}

export function columnsOf(edges: number[], room = ROOM): Columns {
  let width = 0;
  const units = edges.map((edge, i) => (width += i === 0 ? 0 : Math.min(edge - edges[i - 1], FOLD_WIDTH)));
  return { edges, places: units.map((unit) => (100 * unit) / (Math.max(width, room) + MARGIN)) };
}

export function recordsIn({ edges }: Columns, column: number): number {
  return edges[column + 1] - edges[column];
}

export function spanStyle({ places }: Columns, from: number, to: number): { left: string; width: string } {
  return { left: `${places[from]}%`, width: `${places[to] - places[from]}%` };
}

const EXACT = new Intl.NumberFormat('en');
const ROUGH = new Intl.NumberFormat('en', { notation: 'compact' });

export const exactCount = (count: number): string => EXACT.format(count);
export const shortCount = (count: number): string => (count < 100_000 ? EXACT : ROUGH).format(count);
