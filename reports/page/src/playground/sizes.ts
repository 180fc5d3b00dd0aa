// The edits behind the plus and minus buttons and the Group checkbox. Partitions, replicas and new clients belong to
// the first topic that is not internal.
import type { Edit, Json } from '../engine/requests.ts';
import type { Shown } from './experiment.ts';
import { type Assignment, type Broker, placed } from './placement.ts';
import {
  clientsOf, hasGroup, listAt, type ListedClient, subscriberNames, subscribersOf, valueAt,
} from './scenario_text.ts';

export const SIZES = ['Producers', 'Brokers', 'Partitions', 'Replicas', 'Consumers'] as const;
export type Size = (typeof SIZES)[number];

/** Without keys, a slow producer would stick to one partition for the whole run. */
const KEYS = 100;
/** The picture draws at most this many clients of a kind for each partition. */
const CLIENTS_MAX = 4;
const OFFSETS_TOPIC = '__consumer_offsets';
const OFFSETS_REPLICAS = 3;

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

/**
 * Takes the names out of the faults' lists, and removes each fault that has no target left. The
 * `unstoppable` nodes lose only their "stop" faults.
 */
function forgetting(text: string, names: Json[], unstoppable: Json[] = []): Edit[] {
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
    const isImpossible = [fault.stop ?? []].flat().some((name) => unstoppable.includes(name));
    const value = isImpossible ? undefined : without(fault as Json);
    return JSON.stringify(value) === JSON.stringify(fault) ? [] : [{ path: ['faults', index], value }];
  }).reverse();
}

function brokersOf({ answer: { run } }: Shown): Broker[] {
  return run.nodes.flatMap(({ kind, name }, node) =>
    (kind === 'broker' ? [{ id: Number(name.slice(1)), rack: run.scene.racks[node] }] : []));
}

const sizesOf = (assignment: Assignment) => assignment.map(({ length }) => length);

/** Lists the brokers of each partition, because the loader would spread a mere count differently in another size. */
function placing({ text, answer }: Shown, topic: string, sizes: number[], brokers: Broker[]): Edit[] {
  const before = answer.assignments[topic] ?? [];
  const partitions = placed(before, sizes, brokers);
  const path = ['cluster', 'topics', topic];
  const written = valueAt(text, path);
  if (typeof written !== 'object' || Array.isArray(written)) return [{ path, value: { partitions } }];
  const outdated = JSON.stringify(partitions) === JSON.stringify(before) ? ['replicas'] : ['replicas', 'isr'];
  return [{ path: [...path, 'partitions'], value: partitions }, ...outdated.map((key) => ({ path: [...path, key] }))];
}

const configKey = ({ client }: ListedClient) => ('props' in client ? 'props' : 'config');
const settingPath = (one: ListedClient, key: string) => ['clients', one.index, configKey(one), key];

/** One partition of offsets is enough for one group, and keeps the run small. */
function withGroup(shown: Shown): Edit[] {
  const { text, answer: { topic, assignments } } = shown;
  const consumers = clientsOf(text, 'consumer');
  if (!topic || consumers.length === 0) return [];
  const id = consumers.map((one) => valueAt(text, settingPath(one, 'group.id'))).find(Boolean) ?? 'app';
  const offsets = OFFSETS_TOPIC in assignments ? sizesOf(assignments[OFFSETS_TOPIC]) : [OFFSETS_REPLICAS];
  return [
    ...placing(shown, topic.name, sizesOf(assignments[topic.name]), brokersOf(shown)),
    ...placing(shown, OFFSETS_TOPIC, offsets, brokersOf(shown)),
    ...consumers.flatMap((one) => [
      { path: ['clients', one.index, 'subscribe'], value: true },
      { path: ['clients', one.index, 'seek'] },
      { path: settingPath(one, 'group.id'), value: id },
    ]),
  ];
}

/** Also removes the faults that need a group, and the faults of the nodes that are `gone`. */
function withoutGroup({ text, answer: { assignments } }: Shown, gone: Json[] = []): Edit[] {
  const needsOffsets = clientsOf(text, 'consumer')
    .some((one) => one.client.subscribe !== true && valueAt(text, settingPath(one, 'group.id')));
  const offsets = assignments[OFFSETS_TOPIC].map((_, partition) => `${OFFSETS_TOPIC}-${partition}`);
  return [
    ...forgetting(text, needsOffsets ? gone : [...gone, 'coordinator', ...offsets], subscriberNames(text)),
    ...(needsOffsets ? [] : [{ path: ['cluster', 'topics', OFFSETS_TOPIC] }]),
    ...subscribersOf(text).flatMap((one) => [
      { path: ['clients', one.index, 'subscribe'] },
      ...['group.id', 'group.instance.id'].map((key) => ({ path: settingPath(one, key) })),
    ]),
  ];
}

export const editsToToggleGroup = (shown: Shown): Edit[] => (hasGroup(shown.text) ? withoutGroup : withGroup)(shown);

/** A static member needs an id of its own, or it would fence the member that it was copied from. */
function memberLike(model: ListedClient, name: string): Json {
  const config = { ...model.client[configKey(model)] as Record<string, Json> };
  if ('group.instance.id' in config) config['group.instance.id'] = name;
  const shared = Object.entries(model.client).filter(([key]) => key !== 'start' && key !== 'note');
  return { ...Object.fromEntries(shared) as Record<string, Json>, consumer: name, [configKey(model)]: config };
}

function withClients(shown: Shown, kind: 'producer' | 'consumer', by: number): Edit[] {
  const { text, answer: { run, topic } } = shown;
  const last = clientsOf(text, kind).at(-1);
  const members = kind === 'consumer' ? subscribersOf(text) : [];
  if (last && by < 0) {
    const gone = [last.client[kind] ?? ''];
    const endsGroup = members.at(0)?.index === last.index;
    return [...(endsGroup ? withoutGroup(shown, gone) : forgetting(text, gone)), { path: ['clients', last.index] }];
  }
  const model = members.at(-1);
  const stem = kind === 'producer' ? 'p' : String(model?.client.consumer ?? 'reader').replace(/\d+$/, '');
  let number = clientsOf(text, kind).length + 1;
  while (run.nodes.some(({ name }) => name === `${stem}${number}`)) number++;
  if (model) return [{ path: ['clients', -1], value: memberLike(model, `${stem}${number}`) }];
  const own: Json = kind === 'producer' ? { acks: last?.client.acks ?? 'all', rate: '0.5/s', start: '0s', keys: KEYS }
    : { props: { 'auto.offset.reset': 'earliest' } };
  return [{ path: ['clients', -1], value: { [kind]: `${stem}${number}`, topic: topic?.name ?? '', ...own } }];
}

/** A new broker joins the smallest rack, and gets no replica. The replicas of a removed broker go to other brokers. */
function withBrokers(shown: Shown, count: number, by: number): Edit[] {
  const { text, answer: { topic, assignments } } = shown;
  const brokers = brokersOf(shown);
  const ids = brokers.map(({ id }) => id);
  const last = Math.max(...ids);
  const gone: Json[] = by < 0 ? [last, `b${last}`] : [];
  const racks = Object.entries(valueAt(text, ['cluster', 'racks']) ?? {})
    .filter(([name]) => brokers.some(({ rack }) => rack === name))
    .map(([name, members]) => ({ name, members: members as Json[] }))
    .sort((a, b) => a.members.length - b.members.length);
  const rackEdits = racks.map(({ name, members }, i) => {
    const value = [...members.filter((one) => !gone.includes(one)), ...(by > 0 && i === 0 ? [last + 1] : [])];
    return { path: ['cluster', 'racks', name], value: value.length > 0 ? value : undefined };
  });
  const list = by > 0 ? [...ids, last + 1] : ids.filter((id) => id !== last);
  const staying = brokers.filter(({ id }) => list.includes(id));
  // An unlisted offsets topic would move its coordinators, and would not be created on fewer than three brokers.
  const pinned = [topic?.name, hasGroup(text) && OFFSETS_TOPIC];
  const topicEdits = Object.entries(assignments)
    .filter(([name]) => pinned.includes(name) || valueAt(text, ['cluster', 'topics', name]) !== undefined)
    .flatMap(([name, assignment]) => placing(shown, name, sizesOf(assignment), staying));
  return [
    { path: ['cluster', 'brokers'], value: list.every((id, i) => id === i + 1) ? count : list }, ...rackEdits,
    ...topicEdits, ...forgetting(text, gone),
  ];
}

export function editsToResize(shown: Shown, size: Size, by: number): Edit[] {
  const [now, isPossible] = sizeOf(shown, size, by);
  if (!isPossible) return [];
  if (size === 'Brokers') return withBrokers(shown, now + by, by);
  if (size === 'Producers' || size === 'Consumers') {
    return withClients(shown, size === 'Producers' ? 'producer' : 'consumer', by);
  }
  const topic = shown.answer.topic?.name ?? '';
  const sizes = sizesOf(shown.answer.assignments[topic]);
  if (size === 'Replicas') return placing(shown, topic, sizes.map(() => now + by), brokersOf(shown));
  const keys = clientsOf(shown.text, 'producer').filter(({ client }) => !('keys' in client || 'partition' in client))
    .map(({ index }) => ({ path: ['clients', index, 'keys'], value: KEYS }));
  const gone = forgetting(shown.text, by < 0 ? [`${topic}-${now - 1}`] : []);
  return [...placing(shown, topic, [...sizes, sizes[0]].slice(0, now + by), brokersOf(shown)), ...keys, ...gone];
}
