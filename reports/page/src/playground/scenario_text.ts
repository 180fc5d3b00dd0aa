// Changes to the text of a scenario. They keep its comments and its layout. The text must be one that the engine ran.
import {
  applyEdits, createScanner, findNodeAtLocation, getNodeValue, modify, type Node, parseTree,
} from 'jsonc-parser';
import type { RunData } from '../data.ts';
import type { Edit, Json, Path } from '../engine/requests.ts';
import { runOf } from '../stage/stage.tsx';
import { SECOND } from '../stage/words.ts';

/** The members of a fault, without its time. Its "for" is in seconds, such as "20s". */
export type FaultMembers = Record<string, Json>;

/** With Kafka's default settings, a cluster notices any failure within this time. */
const TIME_TO_REACT = 45 * SECOND;
/** A group waits 45 s for a silent member, and then needs a rebalance. */
const TIME_FOR_GROUP = 60 * SECOND;
const MILLISECOND = 1000;

export function timeText(us: number): string {
  return `${us / SECOND}s`;
}

/** An edit looks at the same text several times, and the user waits for the edit before the run can start. */
let parsed: { text: string; root: Node | undefined } | undefined;

function nodeAt(text: string, path: Path): Node | undefined {
  if (parsed?.text !== text) parsed = { text, root: parseTree(text) };
  return parsed.root && findNodeAtLocation(parsed.root, path);
}

export function valueAt(text: string, path: Path): Json | undefined {
  const node = nodeAt(text, path);
  return node && (getNodeValue(node) as Json);
}

type Members = Partial<Record<string, Json>>;

export interface ListedClient {
  index: number;
  client: Members;
}

export const listAt = (text: string, key: string): Members[] => (valueAt(text, [key]) ?? []) as Members[];

export function clientsOf(text: string, kind: 'producer' | 'consumer'): ListedClient[] {
  return listAt(text, 'clients').map((client, index) => ({ index, client })).filter(({ client }) => kind in client);
}

export function subscribersOf(text: string): ListedClient[] {
  return clientsOf(text, 'consumer').filter(({ client }) => client.subscribe === true);
}

export const subscriberNames = (text: string): string[] =>
  subscribersOf(text).map(({ client }) => client.consumer as string);

export const hasGroup = (text: string): boolean => subscribersOf(text).length > 0;

function oneLine(value: Json): string {
  if (Array.isArray(value)) return `[${value.map(oneLine).join(', ')}]`;
  if (typeof value !== 'object') return JSON.stringify(value);
  return `{${Object.entries(value).map(([key, member]) => `${JSON.stringify(key)}: ${oneLine(member)}`).join(', ')}}`;
}

const splice = (text: string, from: number, to: number, put: string) => text.slice(0, from) + put + text.slice(to);
const endOf = (node: Node) => node.offset + node.length;

/** The white space in front of the last child, which a new child gets too. */
function spaceIn(text: string, parent: Node | undefined): string {
  const before = text.slice(0, parent?.children?.at(-1)?.offset ?? 0);
  const space = before.slice(before.trimEnd().length);
  return space.includes('\n') ? space.slice(space.lastIndexOf('\n')) : ' ';
}

/** jsonc-parser 3.3 damages a list when it removes a last item that the bracket follows directly. */
function withoutItem(text: string, list: Node, index: number): string {
  const [before, item, after] = [-1, 0, 1].map((by) => list.children?.[index + by]);
  if (!item) return text;
  // Only the item and one comma go, so that the comments around them stay.
  const withoutComma = (now: string, from: number) => {
    const scanner = createScanner(now, true);
    scanner.setPosition(from);
    scanner.scan();
    return splice(now, scanner.getTokenOffset(), scanner.getPosition(), '');
  };
  const start = text.slice(0, item.offset).replace(/\r?\n[ \t]*$/, (space, at: number) => {
    return text.slice(text.lastIndexOf('\n', at - 1) + 1, at).includes('//') ? space : '';
  }).length;
  const rest = splice(text, start, endOf(item), '');
  return after ? withoutComma(rest, start) : before ? withoutComma(rest, endOf(before)) : rest;
}

function withEdit(text: string, { path, value }: Edit): string {
  const parent = nodeAt(text, path.slice(0, -1));
  if (value === undefined && !nodeAt(text, path)) return text;
  if (value === undefined && parent?.type === 'array') return withoutItem(text, parent, Number(path.at(-1)));
  // The library's own formatting would spread each value over many lines.
  const edits = modify(text, path, value, {}).map((edit) => {
    const { content: compact } = edit;
    const content = value === undefined ? compact : compact.replace(JSON.stringify(value), () => oneLine(value));
    return { ...edit, content: content.replace(/^,/, `,${spaceIn(text, parent)}`) };
  });
  return applyEdits(text, edits);
}

export function withoutExpectations(text: string): string {
  return ['expect', 'exposes', 'lesson', 'finding'].reduce((now, key) => withEdit(now, { path: [key] }), text);
}

/** Applies edits. It also removes what describes or judges the unchanged scenario, because that no longer applies. */
export function withEdits(text: string, edits: Edit[]): string {
  const plain = withEdit(withoutExpectations(text), { path: ['story'] });
  const title = valueAt(text, ['title']);
  const renaming = plain !== text && title ? [{ path: ['title'], value: `${String(title)} (changed)` }] : [];
  return [...edits, ...renaming].reduce(withEdit, plain);
}

/** Makes the run long enough to show what follows from a fault that ends at `end`. */
function longerRun(text: string, end: number, until: number): Edit[] {
  const wanted = Math.ceil((end + (hasGroup(text) ? TIME_FOR_GROUP : TIME_TO_REACT)) / SECOND) * SECOND;
  return wanted > until ? [{ path: ['until'], value: timeText(wanted) }] : [];
}

/** Appends a fault. Its place at the end of the list keeps all earlier events as they were. */
export function withFault(text: string, members: FaultMembers, at: number, until: number): string {
  const fault = { at: timeText(at), ...members };
  const listed = withEdits(text, [
    ...(nodeAt(text, ['faults']) ? [] : [{ path: ['faults'], value: [] }]),
    ...longerRun(text, at + parseFloat(String(members.for ?? 0)) * SECOND, until),
  ]);
  const list = nodeAt(listed, ['faults']);
  if (!list || list.children?.length) return withEdit(listed, { path: ['faults', -1], value: fault });
  return splice(listed, list.offset + 1, list.offset + 1, `\n    ${oneLine(fault)}\n  `);
}

export interface Timing {
  at: number;
  lasts?: number;
}

/** Gives a fault another time and duration. A fault that waited for a fact gets a fixed time. */
export function withTiming(text: string, index: number, { at, lasts }: Timing, until: number): string {
  return withEdits(text, [
    { path: ['faults', index, 'at'], value: timeText(at) },
    { path: ['faults', index, 'for'], value: lasts === undefined ? undefined : timeText(lasts) },
    ...['when', 'since', 'after', 'times'].map((key) => ({ path: ['faults', index, key] })),
    ...longerRun(text, at + (lasts ?? 0), until),
  ]);
}

/** The time for a fault that is to be the next stop after a moment. */
export function timeAfter(data: RunData, moment: number): number {
  const { t, row } = data.moments[moment];
  const nextStop = data.moments.find((one, at) => at > moment && one.line >= 0);
  const nextMillisecond = (Math.floor(t / MILLISECOND) + 1) * MILLISECOND;
  if (!nextStop || nextStop.t > nextMillisecond) return nextMillisecond;
  // The cursor can stand just before a fault and have that fault's time. The new fault must then come first.
  const isBeforeFault = nextStop.t === t && data.faults.some((fault) => fault.row === row + 1);
  const earlier = [t - MILLISECOND, t - 1].find((time) => time > runOf(data).t[row]);
  return (isBeforeFault ? earlier : undefined) ?? t + 1;
}
