// The present run beside the same run with another setting, mode or version.
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ComparisonPage } from '../charts/comparison.tsx';
import type { Comparison } from '../charts/overview.ts';
import type { Engine } from '../engine/client.ts';
import type { Catalogue, Edit, RunAnswer } from '../engine/requests.ts';
import { Header } from '../stage/header.tsx';
import { Panel } from '../stage/panel.tsx';
import { modeText } from '../stage/words.ts';
import type { Shown } from './experiment.ts';
import { problemText } from './explain.ts';
import { withEdits } from './scenario_text.ts';
import { HOME, Unrunnable } from './unrunnable.tsx';

interface Variant {
  group: string;
  before: string;
  label: string;
  edits: Edit[];
}

function variantsOf(catalogue: Catalogue, { run, settings, other_mode }: RunAnswer): Variant[] {
  const other = modeText(run.mode === 'kraft' ? 'zookeeper' : 'kraft');
  const versions = catalogue.modes.find(({ mode }) => mode === run.mode)?.versions ?? [];
  return [
    { group: 'Mode', before: modeText(run.mode), label: other, edits: other_mode },
    ...settings.flatMap(({ key, value: now, paths }) =>
      (catalogue.settings.find((one) => one.key === key)?.values ?? []).map((value) => ({
        group: key, before: `${key}=${now ?? 'mixed'}`, label: `${key}=${value}`,
        edits: paths.map((path) => ({ path, value })),
      }))),
    ...[...versions].reverse().map((value) => ({
      group: 'Version', before: `Kafka ${run.kafka}`, label: `Kafka ${value}`,
      edits: [{ path: ['cluster', 'version'], value }],
    })),
  ].filter(({ before, label }) => before !== label);
}

interface TwoRunsProps {
  engine: Engine;
  catalogue: Catalogue;
  shown: Shown;
  onKeep: (edits: Edit[], what: string) => void;
  onLeave: () => void;
}

export function TwoRuns({ engine, catalogue, shown: { text, answer }, onKeep, onLeave }: TwoRunsProps): JSX.Element {
  const variants = variantsOf(catalogue, answer);
  // The setting that governs the longest wait is the one to try first.
  const longest = [...answer.run.overview.phases].sort((a, b) => b.length - a.length).at(0);
  const [wanted, setWanted] = useState(Math.max(0, variants.findIndex(({ group }) => group === longest?.setting)));
  const [result, setResult] = useState<{ comparison: Comparison; variant: number }>();
  const [problem, setProblem] = useState('');
  useEffect(() => {
    const { before, label, edits } = variants[wanted];
    setProblem('');
    const request = { text, label: before, other: withEdits(text, edits), other_label: label };
    void engine.ask('compare', request).then((reply) => {
      if (reply.kind === 'answer') setResult({ ...reply.answer, variant: wanted });
      if (reply.kind === 'problems') setProblem(`The run with ${label} was refused: ${problemText(reply.problems[0])}`);
    });
  }, [wanted, text]);
  const chooser = (
    <select aria-label="The change in B" value={wanted} onChange={(event) => setWanted(+event.currentTarget.value)}>
      {variants.map(({ label }, i) => <option key={i} value={i}>{label}</option>)}
    </select>
  );
  if (!result || problem) {
    return (
      <Unrunnable title={problem || 'Running both scenarios…'}>
        <div class="popup-actions"><button class="btn" onClick={onLeave}>‹ One run</button>{chooser}</div>
      </Unrunnable>
    );
  }
  const { edits, label } = variants[result.variant];
  const keep = <button class="btn go" onClick={() => { onKeep(edits, label); onLeave(); }}>Go on with B</button>;
  return (
    <ComparisonPage {...{ chooser, onLeave }} comparison={result.comparison}
      header={<Header home={HOME} heading={answer.run.title || 'Playground'} />}
      panel={<Panel tag="Both runs have the same seed." actions={keep} />} />
  );
}
