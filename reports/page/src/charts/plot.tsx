// The parts that the charts of one run and of two runs share. A scale maps a time to a percentage of the width.
import { type ScaleLinear, scaleLinear } from 'd3-scale';
import { area, curveLinear, curveStepAfter, curveStepBefore } from 'd3-shape';
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import './charts.css';
import { widthOf } from '../lanes/layout.js';
import { remInPixels, useWidthInRem } from '../stage/hooks.ts';
import { lengthText, SECOND } from '../stage/words.ts';
import type { Chart, Curve, Point } from './curves.ts';
import type { FaultSpan, Phase } from './overview.ts';

export type TimeScale = ScaleLinear<number, number>;

export const timeScale = (from: number, until: number): TimeScale => scaleLinear([from, until], [0, 100]).clamp(true);

export function periodStyle(x: TimeScale, from: number, until: number): { left: string; width: string } {
  return { left: `${x(from)}%`, width: `${x(until) - x(from)}%` };
}

export interface Drawn {
  curve: Curve;
  points: Point[];
  look: string;
  /** The value at the top of the chart. */
  top: number;
  note: string;
}

export function Plot({ chart, drawn, x }: { chart: Chart; drawn: Drawn[]; x: TimeScale }): JSX.Element {
  const unclamped = x.copy().clamp(false);
  return (
    <div class="plot">
      <p>{drawn.map(({ look, note }) => note && <span key={look} class={look}>{note}</span>)}</p>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        {drawn.map(({ curve, points, look, top, note }) => {
          const y = scaleLinear([0, Math.max(top, chart.floor ?? 1)], [98, 3]);
          const shape = area<Point>().x(([t]) => unclamped(t)).y0(y(0)).y1(([, value]) => y(value))
            .curve(curve.isRate ? curveStepBefore : chart.hasSteps ? curveStepAfter : curveLinear);
          return note && (
            <g key={look} class={look}>
              {!curve.isRate && <path class="area" d={shape(points) ?? ''} />}
              <path class="line" d={shape.lineY1()(points) ?? ''} />
            </g>
          );
        })}
      </svg>
    </div>
  );
}

/** The least distance between two labels of the axis, in rem. */
const TICK_ROOM = 4;

export function Axis({ x, now }: { x: TimeScale; now?: number }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidthInRem(box);
  const isClear = (t: number) => now === undefined || (Math.abs(x(t) - x(now)) * width) / 100 > TICK_ROOM;
  return (
    <div class="axis" ref={box} aria-hidden="true">
      {x.ticks(Math.max(1, width / (1.5 * TICK_ROOM))).filter(isClear).map((t) =>
        <span key={t} style={{ left: `${x(t)}%` }}>{t / SECOND} s</span>)}
      {now !== undefined && <b style={{ left: `${x(now)}%` }}>{lengthText(Math.max(0, now))}</b>}
    </div>
  );
}

interface FaultSpansProps {
  bands: FaultSpan[];
  x: TimeScale;
  onChoose?: (band: FaultSpan, place: DOMRect) => void;
}

/** Every fault shades its period. A fault also gets a label, unless an earlier label has taken the room. */
export function FaultSpans({ bands, x, onChoose }: FaultSpansProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidthInRem(box);
  const rem = remInPixels();
  const [from, until] = x.domain();
  let taken = 0;
  return (
    <div class="fault-spans" ref={box}>
      {bands.filter((band) => band.until >= from && band.from <= until).map((band, i) => {
        const needed = (100 * (widthOf(band.text, 0.85 * rem, true) / rem + 1.2)) / width;
        const left = Math.min(x(band.from), 100 - needed);
        const fits = left >= taken;
        if (fits) taken = left + needed;
        const style = { left: `${left}%` };
        return [
          <i key={i} style={periodStyle(x, band.from, band.until)} title={band.text} />,
          fits && (onChoose ? (
            <button style={style} onClick={(event) => onChoose(band, event.currentTarget.getBoundingClientRect())}>
              {band.text}
            </button>
          ) : <b style={style}>{band.text}</b>),
        ];
      })}
    </div>
  );
}

/** Phases can alternate. The bar joins the parts of each phase, so phase i begins where the earlier ones end. */
export const beginOf = (phases: Phase[], i: number): number =>
  phases.slice(0, i).reduce((sum, { length }) => sum + length, phases[0].from[0]);

/** The phases of an episode. `titles` gives each its number. */
export function PhaseBar({ phases, titles, x }: { phases: Phase[]; titles?: string[]; x: TimeScale }): JSX.Element {
  const longest = Math.max(...phases.map(({ length }) => length));
  return (
    <div class="phase-bar" aria-hidden="true">
      {phases.map(({ title, length }, i) => {
        const style = periodStyle(x, beginOf(phases, i), beginOf(phases, i + 1));
        return (
          <span key={i} class={length === longest ? 'longest' : ''} style={style} title={title}>
            {parseFloat(style.width) > 4 && (titles?.indexOf(title) ?? i) + 1}
          </span>
        );
      })}
    </div>
  );
}
