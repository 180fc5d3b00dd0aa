import type { JSX } from 'preact';

export interface Label {
  /** In percent of the line's width. */
  place: number;
  text: string;
  /** The full text, if `text` is abbreviated. */
  title?: string;
  class: string;
  /** The label ends at its place instead of beginning there. */
  ends?: boolean;
}

/**
 * A line of labels that stand at their places as far as they have room. Each stretch between two places is a flex item
 * that is never narrower than its labels, so the browser moves labels aside instead of letting them overlap.
 */
export function Labels({ labels }: { labels: Label[] }): JSX.Element {
  const sorted = [...labels].sort((a, b) => a.place - b.place || Number(b.ends ?? false) - Number(a.ends ?? false));
  const show = (label: Label) => <span class={label.class} title={label.title}>{label.text}</span>;
  return (
    <div class="labels">
      {[undefined, ...sorted].map((left, i) => {
        const right: Label | undefined = sorted[i];
        const width = (right?.place ?? 100) - (left?.place ?? 0);
        // Later stretches give way first, so that earlier labels keep their places.
        return (
          <div key={i} style={{ flex: `0 ${20 ** Math.min(i, 6)} ${width}%` }}>
            {left && !left.ends && show(left)}
            {right?.ends && show({ ...right, class: `${right.class} ends` })}
          </div>
        );
      })}
    </div>
  );
}
