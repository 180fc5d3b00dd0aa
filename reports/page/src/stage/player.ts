import { useLayoutEffect, useState } from 'preact/hooks';
import type { Moment, RunData } from '../data.ts';
import { stepOfPlay } from './pace.ts';

export const SPEEDS = [0.5, 1, 2, 4, 8];

export interface Player {
  playing: boolean;
  speed: number;
  setPlaying: (playing: boolean) => void;
  setSpeed: (speed: number) => void;
}

interface PlayerOptions {
  data: RunData;
  moment: number;
  last: number;
  /** The kinds of moment that the present view cannot show. */
  skips: Moment['kind'][];
  /** The player waits, and goes on afterwards. */
  isHeld: boolean;
  /** The player stops whenever this changes. */
  screen?: number;
  onMoment: (moment: number) => void;
}

/** Plays a run moment by moment, up to the moment `last`. The player goes on when an edit replaces the run. */
export function usePlayer({ data, moment, last, skips, isHeld, screen, onMoment }: PlayerOptions): Player {
  const [playing, setOn] = useState(false);
  const [speed, setSpeed] = useState(1);
  const nextStep = () => stepOfPlay(data, moment, last, skips);
  const advance = () => onMoment(nextStep().to);
  useLayoutEffect(() => {
    if (moment >= last) setOn(false);
    if (!playing || isHeld || moment >= last) return undefined;
    const timer = setTimeout(advance, nextStep().wait / speed);
    return () => clearTimeout(timer);
  }, [playing, speed, moment, last, isHeld, data]);
  useLayoutEffect(() => setOn(false), [screen]);
  const setPlaying = (wanted: boolean) => {
    // The first step comes at once, so that the button answers.
    if (wanted && moment < last) advance();
    setOn(wanted && moment < last);
  };
  return { playing, speed, setPlaying, setSpeed };
}
