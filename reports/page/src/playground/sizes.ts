// The edits behind the plus and minus buttons. Partitions, replicas and new clients belong to the first topic.
import type { Edit, Json } from '../engine/requests.ts';
import type { Shown } from './experiment.ts';
import { valueAt } from './scenario_text.ts';

export const SIZES = ['Producers', 'Brokers', 'Partitions', 'Replicas', 'Consumers'] as const;
export type Size = (typeof SIZES)[number];

type Members = Partial<Record<string, Json>>;

/** Without keys, a slow producer would stick to one partition for the whole run. */
const KEYS = 100;
/** The picture draws at most this many clients of a kind for each partition. */
const CLIENTS_MAX = 4;

const listAt = (text: string, key: string) => (valueAt(text, [key]) ?? []) as Members[];

export function clientsOf(text: string, kind: 'producer' | 'consumer'): { index: number; client: Members }[] {
  return listAt(text, 'clients').map((client, index) => ({ index, client })).filter(({ client }) => kind in client);
}

/** The present number, and whether a step from there is possible. */
export function sizeOf({ text, answer: { run, topic } }: Shown, size: Size, by = 0): [number, boolean] {
  const brokers = run.nodes.filter(({ kind }) => kind === 'broker').length;
  const [count, least, most] = {
    Producers: [clientsOf(text, 'producer').length, 0, CLIENTS_MAX],
    Consumers: [clientsOf(text, 'consumer').length, 0, CLIENTS_MAX],
    Brokers: [brokers, 1, Infinity],
    Partitions: [topic?.partitions ?? 0, 1, Infinity],
    Replicas: [topic?.replicas ?? 0, 1, brokers],
  }[size];
  return [count, (topic !== undefined || size === 'Brokers') && (by < 0 ? count > least : count < most)];
}

/** Takes the names out of the faults' lists, and removes each fault that has no target left. */
function forgetting(text: string, names: Json[]): Edit[] {
  const isNamedIn = (target: string) => target.split(/[(), ]/).some((word) => names.includes(word));
  const without = (value: Json): Json | undefined => {
    if (typeof value === 'string') return isNamedIn(value) ? undefined : value;
    if (typeof value !== 'object') return value;
    if (Array.isArray(value)) {
      const items = value.filter((item) => !names.includes(item)).map(without);
      return items.length === 0 || items.includes(undefined) ? undefined : items as Json[];
    }
    const members = Object.entries(value).map(([key, member]) => [key, without(member)]);
    return members.some(([, member]) => member === undefined) ? undefined : Object.fromEntries(members) as Json;
  };
  return listAt(text, 'faults').flatMap((fault, index) => {
    const value = without(fault as Json);
    return JSON.stringify(value) === JSON.stringify(fault) ? [] : [{ path: ['faults', index], value }];
  }).reverse();
}

/** The loader deals the replicas anew. */
function dealing({ text, answer: { topic } }: Shown, change: { partitions?: number; replicas?: number }): Edit[] {
  if (!topic) return [];
  const { name, ...shape } = { ...topic, ...change };
  const path = ['cluster', 'topics', name];
  const written = valueAt(text, path);
  if (typeof written !== 'object' || Array.isArray(written)) return [{ path, value: shape }];
  return Object.entries({ ...shape, isr: undefined }).map(([key, value]) => ({ path: [...path, key], value }));
}

function withClients({ text, answer: { run, topic } }: Shown, kind: 'producer' | 'consumer', by: number): Edit[] {
  const last = clientsOf(text, kind).at(-1);
  if (last && by < 0) return [...forgetting(text, [last.client[kind] ?? '']), { path: ['clients', last.index] }];
  const stem = kind === 'producer' ? 'p' : 'reader';
  let number = clientsOf(text, kind).length + 1;
  while (run.nodes.some(({ name }) => name === `${stem}${number}`)) number++;
  const own: Json = kind === 'producer' ? { acks: last?.client.acks ?? 'all', rate: '0.5/s', start: '0s', keys: KEYS }
    : { props: { 'auto.offset.reset': 'earliest' } };
  return [{ path: ['clients', -1], value: { [kind]: `${stem}${number}`, topic: topic?.name ?? '', ...own } }];
}

/** A new broker joins the smallest rack. */
function withBrokers(shown: Shown, count: number, by: number): Edit[] {
  const { text, answer: { topic, run } } = shown;
  const brokers = run.nodes.flatMap(({ kind, name }, node) => (kind === 'broker' ? [{ name, node }] : []));
  const ids = brokers.map(({ name }) => Number(name.slice(1)));
  const last = Math.max(...ids);
  const gone: Json[] = by < 0 ? [last, `b${last}`] : [];
  const racks = Object.entries(valueAt(text, ['cluster', 'racks']) ?? {})
    .filter(([name]) => brokers.some(({ node }) => run.scene.racks[node] === name))
    .map(([name, members]) => ({ name, members: members as Json[] }))
    .sort((a, b) => a.members.length - b.members.length);
  const rackEdits = racks.map(({ name, members }, i) => {
    const value = [...members.filter((one) => !gone.includes(one)), ...(by > 0 && i === 0 ? [last + 1] : [])];
    return { path: ['cluster', 'racks', name], value: value.length > 0 ? value : undefined };
  });
  const list = by > 0 ? [...ids, last + 1] : ids.filter((id) => id !== last);
  return [
    { path: ['cluster', 'brokers'], value: list.every((id, i) => id === i + 1) ? count : list }, ...rackEdits,
    ...dealing(shown, { replicas: Math.min(topic?.replicas ?? 1, count) }), ...forgetting(text, gone),
  ];
}

export function editsToResize(shown: Shown, size: Size, by: number): Edit[] {
  const [now, isPossible] = sizeOf(shown, size, by);
  if (!isPossible) return [];
  if (size === 'Brokers') return withBrokers(shown, now + by, by);
  if (size === 'Replicas') return dealing(shown, { replicas: now + by });
  if (size !== 'Partitions') return withClients(shown, size === 'Producers' ? 'producer' : 'consumer', by);
  const keys = clientsOf(shown.text, 'producer').filter(({ client }) => !('keys' in client || 'partition' in client))
    .map(({ index }) => ({ path: ['clients', index, 'keys'], value: KEYS }));
  const gone = forgetting(shown.text, by < 0 ? [`${shown.answer.topic?.name}-${now - 1}`] : []);
  return [...dealing(shown, { partitions: now + by }), ...keys, ...gone];
}
