import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Columns, recordsIn } from './columns.ts';

const DIGIT_EMS = 0.66;
const GAP_EMS = 0.35;

/** The offsets above the columns. An offset is left out where it would touch its neighbour. */
export function Ruler({ columns }: { columns: Columns }): JSX.Element {
  const ref = useRef<HTMLDivElement>(null);
  const [ems, setEms] = useState(40);
  const measure = () => {
    const ruler = ref.current;
    if (ruler?.clientWidth) setEms(Math.floor(ruler.clientWidth / parseFloat(getComputedStyle(ruler).fontSize)));
  };
  useLayoutEffect(measure);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    observer.observe(ref.current!);
    return () => observer.disconnect();
  }, []);

  const { edges, places } = columns;
  const labels: JSX.Element[] = [];
  let taken = -GAP_EMS;
  for (let i = 0; i + 1 < edges.length; ++i) {
    const [left, right] = [(places[i] * ems) / 100, (places[i + 1] * ems) / 100];
    const range = `${edges[i]}–${edges[i + 1] - 1}`;
    const fits = range.length * DIGIT_EMS + GAP_EMS <= right - left;
    const text = recordsIn(columns, i) === 1 ? `${edges[i]}` : fits ? range : '…';
    const [middle, half] = [(left + right) / 2, (text.length * DIGIT_EMS) / 2];
    if (middle - half < taken + GAP_EMS || middle + half > ems) continue;
    taken = middle + half;
    labels.push(<span key={i} style={{ left: `${(places[i] + places[i + 1]) / 2}%` }}>{text}</span>);
  }
  return <div class="ruler" ref={ref} aria-hidden="true">{labels}</div>;
}
