// Two runs on the same charts. `compare`, the playground and the end of a lesson fill its slots.
import { type ComponentChildren, Fragment, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Header } from '../stage/header.tsx';
import { lengthText } from '../stage/words.ts';
import { afterCauses, CHARTS, peakOf, pointsOf, valueText } from './curves.ts';
import type { Comparison, Overview } from './overview.ts';
import { Axis, FaultSpans, PhaseBar, Plot, type TimeScale, timeScale } from './plot.tsx';

const SIDES = ['A', 'B'];
const CURVES_MAX = 5;

/** The episodes of both runs with a margin, or the whole time if there is none. */
function zoomOf(runs: Overview[], until: number): [number, number] {
  const times = runs.flatMap(({ harmed }) => harmed ?? []);
  if (times.length === 0) return [0, until];
  const [first, last] = [Math.min(...times), Math.max(...times)];
  const margin = Math.max((last - first) / 4, 5 * runs[0].step);
  return [Math.max(0, first - margin), Math.min(until, last + margin)];
}

function BothCharts({ runs, titles, x }: { runs: Overview[]; titles: string[]; x: TimeScale }): JSX.Element {
  const pairs = CHARTS.flatMap((chart) => chart.curves.filter(({ isRate }) => !isRate).map((curve) => {
    const both = runs.map((run) => afterCauses(run, chart, curve, pointsOf(run, curve)));
    return { chart, curve, both, top: peakOf(both.flat()) };
  })).filter(({ top }) => top > 0);
  const moving = pairs.filter(({ curve }) => curve.column === 'bytes_to_move');
  const bands = runs.flatMap((run, side) => run.bands.flatMap((band) => {
    const isShared = runs[1 - side].bands.some(({ from, text }) => from === band.from && text === band.text);
    return isShared ? (side === 0 ? [band] : []) : [{ ...band, text: `${SIDES[side]}: ${band.text}` }];
  })).sort((a, b) => a.from - b.from);
  return (
    <div class="charts" role="group" aria-label="Charts">
      <FaultSpans bands={bands} x={x} />
      <div class="chart-key">
        <b>Longest wait</b>
        {runs.map((run, side) => <span key={side} class={`side-${side}`}>{SIDES[side]}: {run.headline}</span>)}
      </div>
      <div class="both-phases">
        {runs.map(({ phases }, side) => (
          <div key={side} class={`side-${side}`}><PhaseBar {...{ phases, titles, x }} /></div>
        ))}
      </div>
      {[...new Set([...moving, ...pairs])].slice(0, CURVES_MAX).map(({ chart, curve, both, top }) => (
        <Fragment key={curve.column}>
          <div class="chart-key"><b>{chart.title}</b><span>{curve.label}</span></div>
          <Plot chart={chart} x={x} drawn={both.map((points, side) => ({
            curve, points, top, look: `side-${side}`, note: `${SIDES[side]}: peak ${valueText(curve, peakOf(points))}`,
          }))} />
        </Fragment>
      ))}
      <Axis x={x} />
    </div>
  );
}

interface ComparisonProps {
  comparison: Comparison;
  header?: ComponentChildren;
  /** Replaces the label of B. */
  chooser?: ComponentChildren;
  /** Stands below the table. */
  panel?: ComponentChildren;
  onLeave?: () => void;
}

export function ComparisonPage({ comparison, header, chooser, panel, onLeave }: ComparisonProps): JSX.Element {
  const { runs, labels, rows, changes, headline } = comparison;
  const [isZoomed, setZoomed] = useState(true);
  const until = Math.max(...runs.map((run) => run.until));
  const zoom = zoomOf(runs, until);
  const titles = [...new Set(runs.flatMap(({ phases }) => phases.map(({ title }) => title)))];
  return (
    <div class="shell">
      {header ?? <Header heading={comparison.title} menus={<span class="chip">seed {comparison.seed}</span>} />}
      <main class="comparison" tabIndex={0}>
        <p class={`sentence ${headline.length > 85 ? 'long' : 'short'}`} role="status"><b>{headline}</b></p>
        <div class="both-runs">
          <div class="sides">
            {labels.map((label, side) => (
              <span key={side} class={`chip side-${side}`} title={`fingerprint ${comparison.fingerprints[side]}`}>
                <b>{SIDES[side]}</b> {(side === 1 && chooser) || label}
              </span>
            ))}
            {changes.length > 0 && <p>Changed: {changes.join('; ')}.</p>}
            {[...new Set(runs.flatMap((run) => run.caveats))].map((caveat) => <p key={caveat}>{caveat}</p>)}
          </div>
          <BothCharts runs={runs} titles={titles} x={isZoomed ? timeScale(...zoom) : timeScale(0, until)} />
          <div class="panel-actions">
            {onLeave && <button class="btn" onClick={onLeave}>‹ One run</button>}
            {zoom[1] - zoom[0] < until && (
              <button class="btn" onClick={() => setZoomed(!isZoomed)}>
                {isZoomed ? `Show all ${lengthText(until)}` : 'Zoom to the waits'}
              </button>
            )}
          </div>
        </div>
        <div class="differences" tabIndex={0} role="group" aria-label="What differs">
          {!panel && (
            <div class="conclusion">
              {comparison.conclusion.map((line, i) => <p key={i} class={line.startsWith(' ') ? 'item' : ''}>{line}</p>)}
            </div>
          )}
          <table>
            <thead><tr><th>What differs</th><th>A</th><th class="side-1">B</th></tr></thead>
            <tbody>
              {rows.map(({ label, values, differs, isPhase }, i) => (
                <tr key={i} class={isPhase ? 'phase' : ''}>
                  <th scope="row">{isPhase && `${titles.indexOf(label) + 1}  `}{label}</th>
                  <td>{values[0]}</td><td>{differs ? <b class="side-1">{values[1]}</b> : values[1]}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
        {panel && <section class="curtain open" aria-label="Curtain">{panel}</section>}
      </main>
    </div>
  );
}
