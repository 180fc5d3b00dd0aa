// The form for any kind of fault. The catalogue says which fields a kind has, and the loader judges the result.
import type { JSX } from 'preact';
import type { NodeInfo, RunData } from '../data.ts';
import type { FaultField, FaultKind, Json } from '../engine/requests.ts';
import type { FaultMembers } from './scenario_text.ts';

const DURATION: FaultField = { key: 'for', label: 'Lasts', required: false, values: ['20s', '2s', '5s', '10s', '60s'] };
const RATES = ['10MB/s', '1MB/s', 'none'];

/** The nodes that a scenario can name. The data of a run lists ZooKeeper in KRaft mode too. */
export function nodesOf(data: RunData): NodeInfo[] {
  return data.nodes.filter((node) => node.kind !== 'zookeeper' || data.mode === 'zookeeper');
}

function valueText(value: Json): string {
  if (typeof value !== 'object') return value === true ? 'yes' : String(value);
  return Object.entries(value).map(([key, member]) => `${key}=${String(member)}`).join(', ');
}

function Choice({ field }: { field: FaultField }): JSX.Element {
  const isDuration = field === DURATION;
  return (
    <label class="field">
      {field.label}
      <select name={field.key}>
        {!field.required && !isDuration && <option value="">not set</option>}
        {field.values.map((value, at) => <option key={at} value={JSON.stringify(value)}>{valueText(value)}</option>)}
        {isDuration && <option value="">until the end</option>}
      </select>
    </label>
  );
}

interface NodesProps {
  name: string;
  label: string;
  nodes: NodeInfo[];
  chosen: string[];
}

function Nodes({ name, label, nodes, chosen }: NodesProps): JSX.Element {
  const isChosen = (node: NodeInfo) => chosen.includes(node.name);
  return (
    <fieldset class="nodes">
      <legend>{label}</legend>
      {nodes.map((node, at) => (
        <label key={node.name}>
          <input type="checkbox" name={name} value={node.name}
            defaultChecked={isChosen(node) || (at === 0 && !nodes.some(isChosen))} /> {node.name}
        </label>
      ))}
    </fieldset>
  );
}

function subjectField({ kind, subject }: FaultKind, { partitions }: RunData): FaultField | undefined {
  const topics = [...new Set(partitions.map((name) => name.replace(/-\d+$/, '')))];
  if (subject === 'partition') return { key: kind, label: 'Partition', required: true, values: partitions };
  if (subject === 'topic') return { key: kind, label: 'Topic', required: true, values: topics };
  return subject === 'rate' ? { key: kind, label: 'Rate', required: true, values: RATES } : undefined;
}

function membersOf(kind: FaultKind, fields: FaultField[], form: FormData): FaultMembers {
  const names = (key: string) => form.getAll(key).map(String);
  const first = names('first');
  const members: FaultMembers = { [kind.kind]: true };
  // Some kinds take one node, and no list.
  if (kind.subject === 'nodes') members[kind.kind] = first.length === 1 ? first[0] : first;
  if (kind.subject === 'sides') members[kind.kind] = [first, names('second')];
  for (const { key, values } of fields) {
    if (values.length === 0) members[key] = names(key);
    else if (form.get(key)) members[key] = JSON.parse(names(key)[0]) as Json;
  }
  return members;
}

interface FaultFormProps {
  kind: FaultKind;
  data: RunData;
  sides: [string[], string[]];
  onFault: (members: FaultMembers) => void;
  onBack: () => void;
}

export function FaultForm({ kind, data, sides, onFault, onBack }: FaultFormProps): JSX.Element {
  const nodes = nodesOf(data).filter((node) => kind.nodes.includes(node.kind));
  const brokers = data.nodes.filter((node) => node.kind === 'broker');
  const subject = subjectField(kind, data);
  const fields = [...(subject ? [subject] : []), ...kind.fields, ...(kind.can_last ? [DURATION] : [])];
  return (
    <form class="form" onSubmit={(event) => {
      event.preventDefault();
      onFault(membersOf(kind, fields, new FormData(event.currentTarget)));
    }}>
      <h2>{kind.label}</h2>
      <p>{kind.meaning}</p>
      {kind.subject === 'nodes' && <Nodes name="first" label="Nodes" nodes={nodes} chosen={sides[0]} />}
      {kind.subject === 'sides' && <Nodes name="first" label="One side" nodes={nodes} chosen={sides[0]} />}
      {kind.subject === 'sides' && <Nodes name="second" label="The other side" nodes={nodes} chosen={sides[1]} />}
      {fields.map((field) => (field.values.length > 0 || field === subject ? (
        <Choice key={field.key} field={field} />
      ) : (
        <Nodes key={field.key} name={field.key} label={field.label} nodes={brokers} chosen={sides[0]} />
      )))}
      <div class="popup-actions">
        <button class="btn go">Add</button>
        <button class="btn" type="button" onClick={onBack}>All faults</button>
      </div>
    </form>
  );
}
