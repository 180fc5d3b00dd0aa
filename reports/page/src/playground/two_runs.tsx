// The present run beside the same run with a remedy, or with another setting, mode or version.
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

export interface Variant {
  before: string;
  label: string;
  /** Stands in the headline if the label is an instruction. */
  noun?: string;
  edits: Edit[];
}

export function variantsOf(catalogue: Catalogue, { run, settings, other_mode }: RunAnswer): Variant[] {
  const other = modeText(run.mode === 'kraft' ? 'zookeeper' : 'kraft');
  const versions = catalogue.modes.find(({ mode }) => mode === run.mode)?.versions ?? [];
  return [
    { before: modeText(run.mode), label: other, edits: other_mode },
    ...settings.flatMap(({ key, value: now, paths }) =>
      (catalogue.settings.find((one) => one.key === key)?.values ?? []).map((value) => ({
        before: `${key}=${now ?? 'mixed'}`, label: `${key}=${value}`,
        edits: paths.map((path) => ({ path, value })),
      }))),
    ...[...versions].reverse().map((value) => ({
      before: `Kafka ${run.kafka}`, label: `Kafka ${value}`,
      edits: [{ path: ['cluster', 'version'], value }],
    })),
  ].filter(({ before, label }) => before !== label);
}

interface TwoRunsProps {
  engine: Engine;
  variants: Variant[];
  /** The label of the variant that is shown. */
  chosen: string;
  onChoose: (label: string) => void;
  shown: Shown;
  onKeep: (variant: Variant) => void;
  onLeave: () => void;
}

export function TwoRuns({ engine, variants, chosen, onChoose, shown, onKeep, onLeave }: TwoRunsProps): JSX.Element {
  const { text, answer } = shown;
  const [result, setResult] = useState<{ comparison: Comparison; variant: Variant }>();
  const [problem, setProblem] = useState('');
  useEffect(() => {
    const variant = variants.find((one) => one.label === chosen) ?? variants[0];
    const { before, label, noun, edits } = variant;
    setProblem('');
    const request = { text, label: before, other: withEdits(text, edits), other_label: noun ?? label };
    void engine.ask('compare', request).then((reply) => {
      if (reply.kind === 'answer') setResult({ ...reply.answer, variant });
      if (reply.kind === 'problems') setProblem(`The run with ${label} was refused: ${problemText(reply.problems[0])}`);
    });
  }, [chosen, text]);
  const chooser = (
    <select aria-label="The change in B" value={chosen} onChange={(event) => onChoose(event.currentTarget.value)}>
      {variants.map(({ label }) => <option key={label}>{label}</option>)}
    </select>
  );
  if (!result || problem) {
    return (
      <Unrunnable title={problem || 'Running both scenarios…'}>
        <div class="popup-actions"><button class="btn" onClick={onLeave}>‹ One run</button>{chooser}</div>
      </Unrunnable>
    );
  }
  const keep = <button class="btn go" onClick={() => { onKeep(result.variant); onLeave(); }}>Go on with B</button>;
  return (
    <ComparisonPage {...{ chooser, onLeave }} comparison={result.comparison}
      header={<Header home={HOME} heading={answer.run.title || 'Playground'} />}
      panel={<Panel tag="Both runs have the same seed." actions={keep} />} />
  );
}
