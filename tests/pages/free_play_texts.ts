// Plays drawn faults of the common menu, and collects the texts that free play shows without "More".
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Edit, Problem, Requests, RunAnswer } from '../../reports/page/src/engine/requests.ts';
import { Run } from '../../reports/page/src/lanes/run.js';
import { clusterAt } from '../../reports/page/src/picture/scene.ts';
import { sideEffects } from '../../reports/page/src/playground/side_effects.ts';
import { FIRST_CLUSTER, STARTER } from '../../reports/page/src/playground/starter.ts';
import { troubleAt } from '../../reports/page/src/playground/trouble.ts';
import { bandsOf } from '../../reports/page/src/stage/rail.ts';
import { ROOT } from './pages.ts';

interface Exports {
  memory: WebAssembly.Memory;
  _initialize(): void;
  reserve_request(bytes: number): number;
  answer_request(): number;
  answer_bytes(): number;
}

interface Scenario {
  faults?: object[];
  clients?: { producer?: string; consumer?: string; subscribe?: boolean; also_at?: string[] }[];
  until: string;
}

let engine: Exports | undefined;

function startEngine(): Exports {
  const [, encoded] = readFileSync(join(ROOT, 'playground/dist/engine.js'), 'utf8').split('"');
  const module = new WebAssembly.Module(new Uint8Array(gunzipSync(Buffer.from(encoded, 'base64'))));
  const fail = () => {
    throw new Error('the engine failed');
  };
  const calls = Object.fromEntries(WebAssembly.Module.imports(module).map(({ name }) => [name, fail]));
  const exports = new WebAssembly.Instance(module, { wasi_snapshot_preview1: calls }).exports as unknown as Exports;
  exports._initialize();
  return exports;
}

/** Returns nothing if the engine refuses the scenario. */
function ask<Name extends keyof Requests>(name: Name, scenario: Scenario): Requests[Name]['answer'] | undefined {
  engine ??= startEngine();
  const bytes = Buffer.from(JSON.stringify({ ask: name, text: JSON.stringify(scenario), lanes: false }));
  const requestAt = engine.reserve_request(bytes.length);
  new Uint8Array(engine.memory.buffer).set(bytes, requestAt);
  const answerAt = engine.answer_request();
  const json = Buffer.from(engine.memory.buffer, answerAt, engine.answer_bytes()).toString();
  const answer = JSON.parse(json) as Requests[Name]['answer'] & { problems?: Problem[] };
  return answer.problems ? undefined : answer;
}

/** The clusters on which free play opens. A change removes the expectations, as it does on the page. */
export function clusters(): Scenario[] {
  const folder = join(ROOT, 'scenarios/lessons');
  const lessons = readdirSync(folder).filter((name) => /^1\d\d-.*\.json$/.test(name)).sort();
  return [STARTER.text, FIRST_CLUSTER, ...lessons.map((name) => readFileSync(join(folder, name), 'utf8'))]
    .map((text) => ({ ...JSON.parse(text) as Scenario, expect: undefined, exposes: undefined, lesson: undefined }));
}

function textsOfRun({ run, faults }: RunAnswer): (string | undefined)[] {
  const { overview: { headline, harm, relief, settings, origin, recovery, notes, caveats, phases } } = run;
  return [
    run.title, `${run.title} (changed)`, headline, harm, relief, settings, origin, recovery, ...notes, ...caveats,
    ...phases.flatMap(({ title, text }) => [title, text]),
    ...faults.filter(({ index }) => index >= 0).map(({ text }) => text),
    ...bandsOf(new Run(run)).flatMap(({ text, fault }) => [text, ...fault.shorter ?? []]),
    ...run.story.flatMap(({ sentence, label, who, what }) =>
      [sentence || `${who}: ${what}`, label || `${who} ${what}`]),
    ...run.moments.flatMap(({ says, remark, label }, at) => {
      const { headline: { stress = '', rest = '' }, reasons } = clusterAt(run.scene, at);
      return [says, remark, label, stress + rest, ...reasons, troubleAt(run, at)?.title];
    }),
  ];
}

function edited(scenario: Scenario, edits: Edit[]): Scenario {
  type Tree = Record<string | number, unknown>;
  const copy = structuredClone(scenario);
  for (const { path, value } of edits) {
    const parent = path.slice(0, -1).reduce((tree, key) => (tree[key] ??= {}) as Tree, copy as unknown as Tree);
    const key = path.at(-1)!;
    if (Array.isArray(parent) && value === undefined) parent.splice(Number(key), 1);
    else parent[key === -1 ? Number(parent.length) : key] = value;
  }
  return copy;
}

function textsOfHelp(scenario: Scenario, before: RunAnswer): (string | undefined)[] {
  const [range, advice] = [ask('range', scenario), ask('advice', scenario)];
  if (!range || !advice) return [];
  const applied = advice.remedies.flatMap(({ edits, change }) => {
    const after = ask('run', edited(scenario, edits));
    const title = `This is a new run with ${change} from the very beginning.`;
    return after ? [title, ...sideEffects(before, after, change), ...textsOfRun(after)] : [];
  });
  return [
    ...range.harms.length === 0 ? [range.range] : range.harms.flatMap(({ label, text }) =>
      [label, text, `This is the worst run for “${label}”.`]),
    ...range.caveats, advice.note, ...applied,
    ...advice.remedies.flatMap((one) =>
      [one.sentence, `${one.harm}, now`, one.before.text, one.after.text, `The price: ${one.price}.`]),
  ];
}

/** Returns each text of one drawn run once. "What helps" takes dozens of runs, so it is asked only on request. */
export function textsOfSeed(seed: number, asksForHelp = false): string[] {
  let draws = 0;
  const below = (limit: number) => createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32LE() % limit;
  const all = clusters();
  const scenario = all[seed % all.length];
  const { nodes: known, mode, until } = ask('run', scenario)!.run;
  const nodes = known.filter(({ kind }) => kind !== 'zookeeper' || mode !== 'kraft');
  const time = () => 1000 + below(Math.min(until / 1000, 60_000) - 1000);
  const faults = (scenario.faults = below(2) ? scenario.faults ?? [] : []);
  let last = until / 1000;
  for (let left = 1 + below(3); left > 0; left--) {
    const { name, kind } = nodes[below(nodes.length)];
    const canStop = kind === 'broker' || kind === 'controller'
      || scenario.clients?.some(({ consumer, subscribe }) => consumer === name && subscribe);
    const others = nodes.map((node) => node.name).filter((other) => other !== name);
    const ms = time();
    const [at, later] = [`${ms}ms`, `${ms + 1 + below(19_000)}ms`];
    const pause = { at, pause: name, for: '20s' };
    const menu = [
      [{ at, crash: name }], [{ at, crash: name }, { at: later, start: name }], [pause],
      [pause, { at: later, [below(2) ? 'resume' : 'crash']: name }], [{ at, cut: [[name], others], for: '20s' }],
      [{ at, [canStop ? 'stop' : 'crash']: name, for: '10s' }],
      [{ at, crash: scenario.clients?.length ? 'leader(t-0)' : 'controller' }],
    ];
    faults.push(...menu[below(menu.length)]);
    last = Math.max(last, ms + 40_000);
  }
  const producer = scenario.clients?.find((client) => client.producer);
  if (producer && below(3) === 0) producer.also_at = [...producer.also_at ?? [], `${Math.max(8000, time())}ms`];
  scenario.until = `${last}ms`;
  const answer = ask('run', scenario);
  if (!answer) return [];
  const texts = [...textsOfRun(answer), ...asksForHelp ? textsOfHelp(scenario, answer) : []];
  return [...new Set(texts)].filter((text): text is string => Boolean(text));
}
