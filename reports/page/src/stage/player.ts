import { useLayoutEffect, useState } from 'preact/hooks';
import type { Moment, RunData } from '../data.ts';
import { isStop } from './cursor.ts';
import { readingTime, type Step, stepOfPlay } from './pace.ts';

export const SPEEDS = [0.5, 1, 2, 4, 8];

// In milliseconds at normal speed.
const BEFORE_A_TOUR = 4000;

export interface Player {
  playing: boolean;
  /** The player runs because of Play, not because of a tour. */
  isFlowing: boolean;
  speed: number;
  setPlaying: (playing: boolean) => void;
  setSpeed: (speed: number) => void;
}

/** Each new tour stops the player. If `to` lies ahead, the player then goes there by itself, from stop to stop. */
export interface Tour {
  from: number;
  to: number;
}

interface PlayerOptions {
  data: RunData;
  moment: number;
  last: number;
  /** The kinds of moment that the present view cannot show. */
  skips: Moment['kind'][];
  /** The player waits, and goes on afterwards. */
  isHeld: boolean;
  tour?: Tour;
  onMoment: (moment: number) => void;
}

function stepOfTour(data: RunData, moment: number, end: number, tour: Tour): Step {
  const { line, says = '' } = data.moments[moment];
  const to = data.moments.findIndex((one, at) => at > moment && (at === end || isStop(one) || one.kind === 'watch'));
  return { to, wait: moment === tour.from ? BEFORE_A_TOUR : readingTime(line < 0 ? says : data.story[line].sentence) };
}

/** Plays a run moment by moment, up to the moment `last`. The player goes on when an edit replaces the run. */
export function usePlayer({ data, moment, last, skips, isHeld, tour, onMoment }: PlayerOptions): Player {
  const [mode, setMode] = useState<'off' | 'on' | 'tour'>('off');
  const [speed, setSpeed] = useState(1);
  const isTour = mode === 'tour' && tour !== undefined;
  const end = isTour ? Math.min(last, tour.to) : last;
  const nextStep = () => (isTour ? stepOfTour(data, moment, end, tour) : stepOfPlay(data, moment, end, skips));
  const advance = () => onMoment(nextStep().to);
  useLayoutEffect(() => {
    if (moment >= end) setMode('off');
    if (mode === 'off' || isHeld || moment >= end) return undefined;
    const timer = setTimeout(advance, nextStep().wait / speed);
    return () => clearTimeout(timer);
  }, [mode, speed, moment, end, isHeld, data]);
  useLayoutEffect(() => setMode(tour && tour.to > moment ? 'tour' : 'off'), [tour]);
  const setPlaying = (wanted: boolean) => {
    // The first step comes at once, so that the button answers.
    if (wanted && moment < last) advance();
    setMode(wanted && moment < last ? 'on' : 'off');
  };
  return { playing: mode !== 'off', isFlowing: mode === 'on', speed, setPlaying, setSpeed };
}
