import { Fragment, type JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { RunData } from '../data.ts';
import { clusterAt, type WholeCluster } from '../picture/scene.ts';
import type { FaultEditor } from '../stage/band.tsx';
import { cursorAtTime } from '../stage/cursor.ts';
import { lengthText, SECOND } from '../stage/words.ts';
import { afterCauses, type Chart, CHARTS, type Curve, peakOf, type Point, pointsOf, valueText } from './curves.ts';
import type { Overview } from './overview.ts';
import { Axis, type Drawn, FaultSpans, periodStyle, Plot, timeScale } from './plot.tsx';

/** The series and the faults as far as the curtain shows them. The scales must not give away later peaks either. */
function visiblePart({ overview, moments, faults }: RunData, horizon: number): Overview {
  if (horizon === moments.length - 1) return overview;
  const { t, row } = moments[horizon];
  // The last sample also has the peaks up to the end of the run.
  const count = Math.min(Math.max(0, Math.ceil(t / overview.step)), overview.series.waiting.length - 1);
  const columns = Object.entries(overview.series).map(([name, values]) => [name, values.slice(0, count)]);
  const bands = overview.bands
    .filter(({ of, from }) => from < t || (from === t && faults.some((one) => one.of === of && one.row <= row)))
    .map((band) => ({ ...band, until: Math.min(band.until, t) }));
  return { ...overview, bands, series: Object.fromEntries(columns) as Overview['series'] };
}

/** The time of a moment, and its gauges. */
type Reading = [t: number, gauges: WholeCluster['gauges']];

/** Adds what the moments show to the samples, and continues the curve from the last sample to the last moment. */
function withReadings(run: Overview, curve: Curve, readings: Reading[]): Point[] {
  const points = pointsOf(run, curve);
  const last = readings.at(-1);
  if (curve.isRate || !last) return points;
  if (last[0] > (points.length - 1) * run.step) {
    // A moment knows some peaks of the whole run so far. One that no sample has yet belongs to the time since.
    const peak = last[1][curve.peaks ?? curve.column] ?? 0;
    points.push([last[0], peak > peakOf(points) ? peak : 0]);
  }
  for (const [t, gauges] of readings) {
    const point = points[Math.min(Math.ceil(t / run.step), points.length - 1)];
    point[1] = Math.max(point[1], gauges[curve.column] ?? 0);
  }
  return points;
}

/** One count of partitions, from the exact times of its changes. */
function countPoints({ scene, moments }: RunData, horizon: number, count: number): Point[] {
  if (moments[horizon].t < 0) return [];
  const points = scene.countChanges.filter(([, moment]) => moment <= horizon)
    .map(([t, , ...counts]): Point => [t, counts[count]]);
  return [...points, [moments[horizon].t, points.at(-1)?.[1] ?? 0]];
}

interface RunChartsProps {
  data: RunData;
  moment: number;
  /** The last moment that the curtain does not hide. */
  horizon: number;
  editor?: FaultEditor;
  onMoment: (moment: number) => void;
}

/** The run's series on one time axis. The values at the cursor stand beside the charts. */
export function RunCharts({ data, moment, horizon, editor, onMoment }: RunChartsProps): JSX.Element {
  const run = visiblePart(data, horizon);
  const x = timeScale(0, run.until);
  const [now, edge] = [data.moments[moment].t, data.moments[horizon].t];
  const { gauges } = clusterAt(data.scene, moment);
  const allReadings = useMemo(() =>
    data.moments.map(({ t }, at): Reading => [t, clusterAt(data.scene, at).gauges]), [data]);
  const readings = allReadings.filter(([t], at) => t >= 0 && at <= horizon);
  const drawnOf = (chart: Chart): Drawn[] => {
    const all = chart.curves.filter(({ column }) => column !== 'lag' || run.hasConsumers).map((curve, i) => {
      if (chart.hasSteps) return { curve, points: countPoints(data, horizon, i) };
      return { curve, points: afterCauses(run, chart, curve, withReadings(run, curve, readings)) };
    });
    const shared = peakOf(all.flatMap(({ curve, points }) => (curve.hasOwnScale ? [] : points)));
    return all.map(({ curve, points }) => {
      const peak = peakOf(points);
      const period = run.step * run.rateSamples;
      const mean = curve.isRate && period > SECOND ? ` (${lengthText(period)} mean)` : '';
      const note = peak > 0 ? `${curve.name}: peak ${valueText(curve, peak)}${mean}` : '';
      return { curve, points, note, look: curve.tone, top: curve.hasOwnScale ? peak : shared };
    });
  };
  const present = ({ curve, points }: Drawn) =>
    (curve.isRate ? points.filter(([t]) => t < now).at(-1)?.[1] ?? 0 : gauges[curve.column] ?? 0);
  const seek = (event: PointerEvent) => {
    if (event.type === 'pointermove' && (event.buttons === 0 || event.pointerType !== 'mouse')) return;
    const { left, width } = (event.currentTarget as Element).getBoundingClientRect();
    onMoment(cursorAtTime(data, x.invert((100 * (event.clientX + 1 - left)) / width)).moment);
  };
  return (
    <div class="charts" role="group" aria-label="Charts">
      <FaultSpans bands={run.bands} x={x} onChoose={({ of, from }, place) =>
        (editor?.canEdit(of) ? editor.open(of, place) : onMoment(cursorAtTime(data, from).moment))} />
      {CHARTS.filter(({ applies }) => applies?.(run) ?? true).map((chart) => {
        const drawn = drawnOf(chart);
        return (
          <Fragment key={chart.title}>
            <div class="chart-key">
              <b>{chart.title}{chart.hasSteps && data.scene.internalPartitions > 0 && ', also internal ones'}</b>
              {drawn.map((one) => (
                <span key={one.look}>
                  <b class={one.look} data-column={one.curve.column}>{valueText(one.curve, present(one))}</b>{' '}
                  {one.curve.label}
                </span>
              ))}
            </div>
            <Plot {...{ chart, drawn, x }} />
          </Fragment>
        );
      })}
      <Axis x={x} now={now} />
      <div class="chart-surface" onPointerUp={seek} onPointerMove={seek}>
        {edge < run.until && <i class="chart-future" style={periodStyle(x, edge, run.until)} />}
        <i class="chart-now" style={{ left: `${x(now)}%` }} />
      </div>
    </div>
  );
}
