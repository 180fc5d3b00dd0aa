import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { RunData } from '../data.ts';
import { Outcome } from '../lanes/lists.jsx';
import { countWhile } from './cursor.ts';
import { useSay } from './language.ts';
import { sentenceOf } from './sentence.tsx';
import { Sheet } from './sheet.tsx';
import { clockText } from './words.ts';

interface StorySheetProps {
  data: RunData;
  stops: number[];
  moment: number;
  /** The last moment that the curtain does not hide. */
  horizon: number;
  /** Whether the description and the outcome may be shown. */
  isOpen: boolean;
  onMoment: (moment: number) => void;
  onLift?: () => void;
  onClose: () => void;
}

export function StorySheet(props: StorySheetProps): JSX.Element {
  const { data, stops, moment, horizon, isOpen, onMoment, onLift, onClose } = props;
  const say = useSay();
  const list = useRef<HTMLOListElement>(null);
  const shown = stops.filter((stop) => stop <= horizon && data.moments[stop].line >= 0);
  const current = shown[countWhile(shown, (stop) => stop <= moment) - 1];
  // The sheet opens on the scenario's own description, and follows the cursor once that has moved.
  const opensOn = useRef(isOpen && data.about ? current : undefined);
  useLayoutEffect(() => {
    if (opensOn.current === current) return;
    opensOn.current = undefined;
    list.current?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest' });
  }, [current]);
  return (
    <Sheet title={say(isOpen ? 'The whole story' : 'The story so far')} onClose={onClose}>
      <div class="side-body reading">
        {isOpen && data.about && <p>{data.about}</p>}
        <ol class="steps" ref={list}>
          {shown.map((stop) => {
            const line = data.story[data.moments[stop].line];
            return (
              <li key={stop} aria-current={stop === current ? 'step' : undefined}>
                <button onClick={() => onMoment(stop)}>
                  <time>{clockText(line.t)}</time>
                  <span data-ink={line.ink === 'bad' ? 'bad' : undefined}>{sentenceOf(line)}</span>
                </button>
              </li>
            );
          })}
        </ol>
        {isOpen ? <Outcome run={{ data }} /> : <p>The rest of the story is behind the curtain.</p>}
        {!isOpen && onLift && <button class="btn" onClick={onLift}>Show the rest</button>}
      </div>
    </Sheet>
  );
}
