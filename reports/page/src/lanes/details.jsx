import { useState } from 'preact/hooks';
import { seconds } from './run.js';

const CAUSES_SHOWN = 8;

const nameOf = (run, field) => (field.partition >= 0 ? `${run.partitions[field.partition]} ${field.name}` : field.name);
// The program writes -1 where there is no epoch, no offset.
const shown = (value) => (value === undefined || value === -1 ? 'none' : String(value));

function textOf(value) {
  if (Array.isArray(value)) return value.map(textOf).join('; ');
  if (value && typeof value === 'object') return Object.entries(value).map(([key, one]) => `${key} ${textOf(one)}`).join(', ');
  return String(value);
}

function Members({ fields }) {
  const entries = Object.entries(fields);
  if (entries.length === 0) return null;
  return <dl>{entries.map(([key, value]) => [<dt key={key}>{key}</dt>, <dd>{textOf(value)}</dd>])}</dl>;
}

function Difference({ run, row }) {
  const byNode = new Map();
  for (const change of run.fields.changedIn(row)) {
    if (!byNode.has(change.field.node)) byNode.set(change.field.node, []);
    byNode.get(change.field.node).push(change);
  }
  if (byNode.size === 0) return <p class="dim">It changed no value that this page shows.</p>;
  return [...byNode].map(([node, changes]) => (
    <table key={node}>
      <caption>{run.nameOf(node) === 'cluster' ? 'decided for the cluster' : `state of ${run.nameOf(node)}`}</caption>
      <thead><tr><th scope="col">field</th><th scope="col">before</th><th scope="col">after</th></tr></thead>
      <tbody>{changes.map((one) => (
        <tr key={one.field.id}><th scope="row">{nameOf(run, one.field)}</th><td class="before">{shown(one.before)}</td><td class="after">{shown(one.after)}</td></tr>
      ))}</tbody>
    </table>
  ));
}

function State({ run, row, node }) {
  const fields = run.fields.byNode[node] ?? [];
  return (
    <table>
      <caption class="unseen">state of {run.nameOf(node)} after this step</caption>
      <tbody>{fields.map((field) => <tr key={field.id}><th scope="row">{nameOf(run, field)}</th><td>{shown(run.fields.at(field, row))}</td></tr>)}</tbody>
    </table>
  );
}

const Step = ({ run, row, go, what }) => (
  <button class="link" onClick={() => go(row)}><span class="t">{seconds(run.t[row])}</span> {run.whoOf(row)}: {what}</button>
);

// All that led there, and which faults, in the words of `why`.
const WhyCommand = ({ run, row }) => run.number[row] > 0 && run.data.repeat && (
  <p class="dim">In full: <code>{run.data.repeat.replace(/ (run|report) /, ' why ')} {run.number[row]}</code></p>
);

// What the program found out: steps back to the faults, each with its reason.
function Causes({ run, row, go }) {
  const known = run.data.causes.find((one) => one.row === row);
  if (!known) return <Chain {...{ run, row, go }} />;
  return (
    <section><h3>Because of</h3>
      <ol class="causes">{known.steps.map((step) => (
        <li key={step.row}>
          {step.row === row ? <strong>this step</strong> : <Step {...{ run, go }} row={step.row} what={step.what} />}
          {step.why && <span class="dim"> — {step.why}</span>}
        </li>
      ))}</ol>
      {known.left > 0 && <p class="dim">{known.left === 1 ? 'One more step' : `${known.left.toLocaleString('en')} more steps`} led there.</p>}
      <WhyCommand {...{ run, row }} />
    </section>
  );
}

// What sent the message, what had sent the one before that, and so on.
function Chain({ run, row, go }) {
  const chain = [];
  const before = (at) => (run.isPeriodic(at) ? -1 : run.cause(at));
  for (let at = before(row); at >= 0 && chain.length < CAUSES_SHOWN; at = before(at)) chain.push(at);
  const last = chain.at(-1) ?? row;
  if (run.cause(row) < 0) return null;
  return (
    <section><h3>Because of</h3>
      <ol class="causes">{chain.map((at) => (
        <li key={at}><Step {...{ run, go }} row={at} what={run.label(at)} /></li>
      ))}</ol>
      {run.isPeriodic(last) && <p class="dim">{run.text(run.what[last])} is a timer that goes round by itself.</p>}
      {before(last) >= 0 && <p class="dim">and so on, back to the plan</p>}
      <WhyCommand {...{ run, row }} />
    </section>
  );
}

export function Details({ run, row, go }) {
  const [whole, setWhole] = useState(false);
  const facts = run.factsOf(row), fields = run.details.of(row);
  if (run.via[row] >= 0) fields.connection = run.text(run.via[row]);
  const fault = run.isFault(row) ? run.data.faults.find((one) => one.row === row) : null;
  const marks = run.marks.filter((mark) => mark.row === row);
  const node = run.node[row];
  return (
    <section class="details reading" aria-label="The selected step" tabIndex={0}>
      <h2>{seconds(run.t[row])} s · {run.whoOf(row)}{run.number[row] > 0 && <span class="number">event #{run.number[row]}</span>}</h2>
      <p class="headline">{run.label(row)}</p>
      {marks.map((mark) => <p key={mark.name} class="broken">✖ <strong>{mark.name}</strong>{mark.partition && ` of ${mark.partition}`} is broken{mark.note && `, ${mark.note}`}: {mark.what}
        <span class="invariant">{mark.promise}</span></p>)}
      {fault?.effect && <p>In all, {fault.effect}.</p>}
      <section><h3>What it changed</h3><Difference {...{ run, row }} /></section>
      <Causes {...{ run, row, go }} />
      {facts.length > 0 && <section><h3>Facts emitted</h3>
        <ul class="told">{facts.map((fact, i) => <li key={i}><strong>{fact.name}</strong> <span class="dim">{run.data.meanings[fact.name]}</span><Members fields={fact.fields} /></li>)}</ul></section>}
      {Object.keys(fields).length > 0 && <section><h3>What it carries</h3><Members fields={fields} /></section>}
      {node >= 0 && <details open={whole} onToggle={(event) => setWhole(event.target.open)}>
        <summary>All of {run.nameOf(node)} after it</summary>{whole && <State {...{ run, row, node }} />}</details>}
    </section>
  );
}
