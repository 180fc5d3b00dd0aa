import type { JSX } from 'preact';

/** A text in which no line ends at the hyphen of a partition's name, such as "t-0". */
export function Unbroken({ text }: { text: string }): JSX.Element {
  return <>{text.split(/(\w-\d+)/).map((part, i) => (i % 2 ? <bdi key={i} class="unbroken">{part}</bdi> : part))}</>;
}
