import type { JSX } from 'preact';

/** A text in which no line ends at the hyphen of a partition's name, such as "t-0", or before its Korean particle. */
export function Unbroken({ text }: { text: string }): JSX.Element {
  const parts = text.split(/(\w-\d+\p{Script=Hangul}*)/u);
  return <>{parts.map((part, i) => (i % 2 ? <bdi key={i} class="unbroken">{part}</bdi> : part))}</>;
}
