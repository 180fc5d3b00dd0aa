import type { RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

/**
 * Tells the style sheet how many ems the drawing needs, from which it chooses a font size that fits the window. The
 * need only grows until one of `subject` changes, so that the picture keeps its size while messages come and go.
 */
export function useFit(subject: unknown[]): RefObject<HTMLDivElement | null> {
  const ref = useRef<HTMLDivElement>(null);
  const needed = useRef(0);
  const setNeed = (ems: number) => ref.current?.style.setProperty('--ems', `${(needed.current = ems)}`);
  const fit = () => {
    const drawing = ref.current;
    if (!drawing) return;
    // Borders and smallest sizes do not shrink with the font, so a second round may be needed.
    for (let round = 0; round < 2; ++round) {
      const ems = Math.ceil((4 * drawing.offsetHeight) / parseFloat(getComputedStyle(drawing).fontSize)) / 4;
      if (ems <= needed.current) return;
      setNeed(ems);
    }
  };
  useLayoutEffect(() => setNeed(1), subject);
  useLayoutEffect(fit);
  useLayoutEffect(() => {
    const refit = () => {
      setNeed(1);
      fit();
    };
    addEventListener('resize', refit);
    return () => removeEventListener('resize', refit);
  }, []);
  return ref;
}
