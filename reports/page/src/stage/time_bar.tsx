import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { RunData, StoryLine } from '../data.ts';
import { widthOf } from '../lanes/layout.js';
import type { Run } from '../lanes/run.js';
import { FaultBand, type FaultEditor } from './band.tsx';
import { remInPixels, useWidthInRem } from './hooks.ts';
import { useSay } from './language.ts';
import { type Band, bandsOf, firstShown, placeOf, type Shape, stack } from './rail.ts';
import { gapText } from './words.ts';

// All lengths are in rem.
const NARROW_BAR = 30;
const SLOT = { wide: 8.4, narrow: 2.4 };
const LAST_SLOT = { wide: 8.6, narrow: 11 };
const BAND_FONT = 0.95;
const MARGINS = 1.4;
const EDITABLE_MARGINS = 3;
const WIDEST_WHOLE_TEXT = 22;
/** A stop's label with more letters needs a smaller font. */
const LONG_LABEL = { wide: 23, narrow: 20 };

interface TimeBarProps {
  run: Run;
  stops: number[];
  moment: number;
  /** The last moment that the curtain does not hide. */
  horizon: number;
  editor?: FaultEditor;
  /** The stops are only labels. */
  isCalm?: boolean;
  onMoment: (moment: number) => void;
}

interface Scale {
  first: number;
  slot: number;
  width: number;
}

function labelOf(data: RunData, stop: number): string {
  const line: StoryLine | undefined = data.story[data.moments[stop].line];
  return line ? line.label || `${line.who} ${line.what}` : data.moments[stop].label ?? 'end of the run';
}

interface Space {
  barWidth: number;
  margins: number;
}

/** A shape for each wording that fits on the bar, the most detailed one first. */
function shapesOf(band: Band & Pick<Shape, 'from' | 'length'>, wordings: string[], space: Space): Shape[] {
  const { barWidth, margins } = space;
  const rem = remInPixels();
  return wordings.flatMap((label, i) => {
    const needed = widthOf(label, BAND_FONT * rem, true) / rem + margins;
    // The whole text names the roles of the nodes, which are not worth a much longer band.
    const room = i > 0 ? barWidth : Math.max(band.length, Math.min(WIDEST_WHOLE_TEXT, barWidth - band.from));
    const width = Math.max(band.length, needed);
    // A band begins at its fault, unless that would leave too little room for its label.
    return needed > room ? [] : [{ ...band, label, width, left: Math.min(band.from, barWidth - width) }];
  });
}

function Bands({ run, stops, horizon, editor, onMoment, scale }: TimeBarProps & { scale: Scale }): JSX.Element {
  const say = useSay();
  const all = useMemo(() => bandsOf(run), [run]);
  const x = (at: number) => (placeOf(stops, at) - scale.first) * scale.slot;
  const isFresh = (band: Band) => editor?.fresh === band.fault.of;
  // The newest faults matter most, so they get room first.
  const ranked = [...all].sort((a, b) => Number(isFresh(b)) - Number(isFresh(a)) || b.moment - a.moment);
  const measured = ranked.flatMap((band) => {
    const from = Math.min(x(band.moment), isFresh(band) ? scale.width - 1 : Infinity);
    const lasts = band.fault.lasts !== undefined;
    const to = !lasts ? from : band.ends > horizon ? scale.width : x(band.ends);
    if ((band.moment > horizon && !isFresh(band)) || to < 0 || from > scale.width) return [];
    const length = Math.max(0, Math.min(to, scale.width) - Math.max(0, from));
    const wordings = [band.text, ...(band.fault.shorter ?? [])].map(say);
    const space = { barWidth: scale.width, margins: editor ? EDITABLE_MARGINS : MARGINS };
    return [shapesOf({ ...band, text: wordings[0], from: Math.max(0, from), length }, wordings, space)];
  });
  const placed = stack(measured, scale.width < NARROW_BAR ? 1 : 2).sort((a, b) => a.fault.of - b.fault.of);
  const hidden = measured.length - placed.length;
  const repeats = (at: number) => placed.slice(0, at).filter((one) => one.fault.of === placed[at].fault.of).length;
  return (
    <div class="bands" role="group" aria-label={say('Faults')}>
      {placed.map((band, at) => (
        <FaultBand key={`${band.fault.of}.${repeats(at)}`} band={band} editor={editor}
          onVisit={() => onMoment(band.moment)} />
      ))}
      {hidden > 0 && <span class="bands-more">+{hidden}<span class="unseen"> {say('more faults')}</span></span>}
    </div>
  );
}

/** The story as stops at equal distances, with the real time between them. Only the stops in sight are rendered. */
export function TimeBar(props: TimeBarProps): JSX.Element {
  const { run, stops, moment, horizon, onMoment, isCalm } = props;
  const data: RunData = run.data;
  const say = useSay();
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
  const textAt = (i: number) => say(labelOf(data, stops[i]));
  const labelAt = (i: number) => (
    <span data-ink={data.story[data.moments[stops[i]].line]?.ink === 'bad' ? 'bad' : undefined}
      class={textAt(i).length > LONG_LABEL[size] ? 'long' : undefined}>
      {textAt(i)}
    </span>
  );
  return (
    <div class={`time-bar ${size}`} ref={box}>
      <Bands {...props} scale={{ first, slot, width }} />
      <div class="rail-ahead" style={{ width: isEnd ? 0 : '100%' }} />
      <div class="rail-behind" style={{ width: rem(place) }} />
      <ol class="rail" aria-label={say('Stops of the story')}>
        {indexes.map((i) => (
          <li key={i} style={{ left: rem(i), width: `${i === first + count - 1 ? LAST_SLOT[size] : slot}rem` }}
            class={stops[i] > moment ? 'later' : undefined} aria-current={stops[i] === moment ? 'step' : undefined}>
            {isCalm ? <div class="stop">{labelAt(i)}</div> : (
              <button class="stop" aria-label={textAt(i)} onClick={() => onMoment(stops[i])}>
                {labelAt(i)}
              </button>
            )}
            {indexes.includes(i + 1) && !isCursorAfter(i) && <i>{gapText(timeOf(i + 1) - timeOf(i))}</i>}
          </li>
        ))}
      </ol>
      {!Number.isInteger(place) && <div class="rail-now" style={{ left: rem(place) }} />}
    </div>
  );
}
