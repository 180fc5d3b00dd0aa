import { useEffect, useState } from 'preact/hooks';
import type { RunData } from '../data.ts';

export const SPEEDS = [0.5, 1, 2, 4, 8];

// In milliseconds at normal speed. A stop stays long enough for its sentence to be read.
const BETWEEN_STOPS = 450;
const AT_A_STOP = 900;
const PER_LETTER = 22;

export interface Player {
  playing: boolean;
  speed: number;
  setPlaying: (playing: boolean) => void;
  setSpeed: (speed: number) => void;
}

/** Plays a run moment by moment, up to the moment `last`. */
export function usePlayer(data: RunData, moment: number, last: number, onMoment: (moment: number) => void): Player {
  const [playing, setIsPlaying] = useState(false);
  const [speed, setSpeed] = useState(1);
  useEffect(() => setIsPlaying(false), [data]);
  useEffect(() => {
    if (moment >= last) setIsPlaying(false);
    if (!playing || moment >= last) return undefined;
    const { line } = data.moments[moment];
    const wait = line < 0 ? BETWEEN_STOPS : AT_A_STOP + PER_LETTER * data.story[line].sentence.length;
    const timer = setTimeout(() => onMoment(moment + 1), wait / speed);
    return () => clearTimeout(timer);
  }, [playing, speed, moment, last]);
  const setPlaying = (wanted: boolean) => {
    // The first step comes at once, so that the button answers.
    if (wanted && moment < last) onMoment(moment + 1);
    setIsPlaying(wanted && moment < last);
  };
  return { playing, speed, setPlaying, setSpeed };
}
