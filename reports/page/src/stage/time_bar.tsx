import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { RunData, StoryLine } from '../data.ts';
import type { Run } from '../lanes/run.js';
import { FaultBand, type FaultEditor } from './band.tsx';
import { useWidthInRem } from './hooks.ts';
import { type Band, bandsOf, firstShown, placeOf, stack } from './rail.ts';
import { gapText } from './words.ts';

// All lengths are in rem.
const NARROW_BAR = 30;
const SLOT = { wide: 8.4, narrow: 2.4 };
const LAST_SLOT = { wide: 8.6, narrow: 11 };
const LETTER = 0.5;
const SHORTEST_TEXT = 9;
const WIDEST_TEXT = 19;

interface TimeBarProps {
  run: Run;
  stops: number[];
  moment: number;
  /** The last moment that the curtain does not hide. */
  horizon: number;
  editor?: FaultEditor;
  onMoment: (moment: number) => void;
}

interface Scale {
  first: number;
  slot: number;
  width: number;
}

function labelOf(data: RunData, stop: number): string {
  const line: StoryLine | undefined = data.story[data.moments[stop].line];
  return line ? line.label || `${line.who} ${line.what}` : 'end of the run';
}

function Bands({ run, stops, horizon, editor, onMoment, scale }: TimeBarProps & { scale: Scale }): JSX.Element {
  const all = useMemo(() => bandsOf(run), [run]);
  const x = (at: number) => (placeOf(stops, at) - scale.first) * scale.slot;
  const isFresh = (band: Band) => editor?.fresh === band.fault.of;
  const measured = all.flatMap((band) => {
    const from = Math.min(x(band.moment), isFresh(band) ? scale.width - 1 : Infinity);
    const lasts = band.fault.lasts !== undefined;
    const to = !lasts ? from : band.ends > horizon ? scale.width : x(band.ends);
    if ((band.moment > horizon && !isFresh(band)) || to < 0 || from > scale.width) return [];
    const length = Math.max(0, Math.min(to, scale.width) - Math.max(0, from));
    const text = Math.min(WIDEST_TEXT, band.text.length * LETTER) + (editor ? 3 : 1.2);
    // A band begins at its fault, unless that would leave too little room for its text.
    const room = Math.max(scale.width - Math.max(0, from), Math.min(SHORTEST_TEXT, scale.width));
    const width = Math.min(room, Math.max(length, text));
    const left = Math.max(0, Math.min(from, scale.width - width));
    return [{ ...band, left, from: Math.max(0, from), width, length }];
  });
  // The newest faults matter most, so they get room first.
  measured.sort((a, b) => Number(isFresh(b)) - Number(isFresh(a)) || b.moment - a.moment);
  const placed = stack(measured, scale.width < NARROW_BAR ? 1 : 2).sort((a, b) => a.fault.of - b.fault.of);
  const hidden = measured.length - placed.length;
  const repeats = (at: number) => placed.slice(0, at).filter((one) => one.fault.of === placed[at].fault.of).length;
  return (
    <div class="bands" role="group" aria-label="Faults">
      {placed.map((band, at) => (
        <FaultBand key={`${band.fault.of}.${repeats(at)}`} band={band} editor={editor}
          onVisit={() => onMoment(band.moment)} />
      ))}
      {hidden > 0 && <span class="bands-more">+{hidden}<span class="unseen"> more faults</span></span>}
    </div>
  );
}

/** The story as stops at equal distances, with the real time between them. Only the stops in sight are rendered. */
export function TimeBar(props: TimeBarProps): JSX.Element {
  const { run, stops, moment, horizon, onMoment } = props;
  const data: RunData = run.data;
  const box = useRef<HTMLDivElement>(null);
  const width = useWidthInRem(box);
  const size = width < NARROW_BAR ? 'narrow' : 'wide';
  const count = Math.max(2, Math.floor((width - LAST_SLOT[size]) / SLOT[size]) + 1);
  const slot = Math.max(1, (width - LAST_SLOT[size]) / (count - 1));
  const place = placeOf(stops, moment);
  const first = firstShown(place, size === 'narrow' ? Math.ceil(place) : Math.ceil(placeOf(stops, horizon)), count);
  const rem = (at: number) => `${(at - first) * slot}rem`;
  const indexes = Array.from({ length: count }, (_, i) => first + i).filter((i) => stops[i] <= horizon);
  const timeOf = (i: number) => data.moments[stops[i]].t;
  // Between two stops, the cursor would cover the text of the gap.
  const isCursorAfter = (i: number) => i < place && place < i + 1;
  const isEnd = moment === data.moments.length - 1;
  return (
    <div class={`time-bar ${size}`} ref={box}>
      <Bands {...props} scale={{ first, slot, width }} />
      <div class="rail-ahead" style={{ width: isEnd ? 0 : '100%' }} />
      <div class="rail-behind" style={{ width: rem(place) }} />
      <ol class="rail" aria-label="Stops of the story">
        {indexes.map((i) => (
          <li key={i} style={{ left: rem(i), width: `${i === first + count - 1 ? LAST_SLOT[size] : slot}rem` }}
            class={stops[i] > moment ? 'later' : undefined} aria-current={stops[i] === moment ? 'step' : undefined}>
            <button aria-label={labelOf(data, stops[i])} onClick={() => onMoment(stops[i])}>
              <span data-ink={data.story[data.moments[stops[i]].line]?.ink === 'bad' ? 'bad' : undefined}>
                {labelOf(data, stops[i])}
              </span>
            </button>
            {indexes.includes(i + 1) && !isCursorAfter(i) && <i>{gapText(timeOf(i + 1) - timeOf(i))}</i>}
          </li>
        ))}
      </ol>
      {!Number.isInteger(place) && <div class="rail-now" style={{ left: rem(place) }} />}
    </div>
  );
}
