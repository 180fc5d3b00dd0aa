import type { JSX } from 'preact';
import './faults_line.css';
import type { FaultSpan } from '../charts/overview.ts';
import type { RunData } from '../data.ts';
import { type Cursor, cursorAtRow } from '../stage/cursor.ts';
import { clockText } from '../stage/words.ts';

/** Names every fault of the run above the picture. Equal faults are one button, which leads to the first of them. */
export function FaultsLine({ data, onCursor }: { data: RunData; onCursor: (cursor: Cursor) => void }): JSX.Element {
  const groups = new Map<string, FaultSpan[]>(data.overview.bands.map(({ text }) => [text, []]));
  for (const band of data.overview.bands) groups.get(band.text)?.push(band);
  const visit = ({ of }: FaultSpan) => onCursor(cursorAtRow(data, data.faults.find((one) => one.of === of)?.row ?? 0));
  return (
    <p class="faults-line" role="group" aria-label="All faults">
      <b>{groups.size > 0 ? 'Faults:' : 'This run has no fault.'}</b>
      {[...groups].map(([text, [first, ...later]]) => (
        <button key={text} onClick={() => visit(first)}>
          {text} at {clockText(first.from)}{later.length > 0 && `, and ${later.length} more`}
        </button>
      ))}
    </p>
  );
}
