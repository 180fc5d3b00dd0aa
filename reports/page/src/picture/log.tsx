import type { JSX } from 'preact';
import { type Columns, exactCount, recordsIn, shortCount, spanStyle } from './columns.ts';
import { type Label, Labels } from './labels.tsx';
import type { Ghost, Row, Span } from './scene.ts';
import { cellLook, classes, epochClass, nameOf, say, type Sight, troubleOf, useSight } from './sight.ts';

/** An epoch's full name needs this much of the log's width, in percent. */
const EPOCH_ROOM = 19;
/** A name and a note both fit after this place. */
const NOTE_PLACE_MAX = 45;

function CellText({ label, records }: { label: string; records: number }): JSX.Element {
  const sight = useSight();
  if (records > 1) return <span class="count">{shortCount(records)}<small>{say(sight, 'records')}</small></span>;
  const [, letter, round] = /^(.)(\d*)$/u.exec(label) ?? [];
  if (!letter) return <span class="word">{label}</span>;
  return <span>{letter}<sub class={classes(round.length > 3 && 'round')}>{round}</sub></span>;
}

function Cells({ spans, columns, hasLetters }: { spans: Span[]; columns: Columns; hasLetters: boolean }): JSX.Element {
  const sight = useSight();
  return (
    <>
      {spans.flatMap(([at, epoch, look, labels]) => labels.map((label, i) => {
        const records = recordsIn(columns, at + i);
        return (
          <div key={columns.edges[at + i]} class={classes('cell', cellLook(sight, look), epochClass(sight, epoch))}
            style={spanStyle(columns, at + i, at + i + 1)}>
            {hasLetters || records > 1 ? <CellText {...{ label, records }} /> : <span class="word">{label}</span>}
          </div>
        );
      }))}
    </>
  );
}

/** A note that would push the name of an epoch off its cells gets a line of its own. */
function upperLines(sight: Sight, columns: Columns, row: Row): Label[][] {
  const epochs = epochLabels(sight, columns, row);
  if (!row.note) return [epochs];
  const note = { place: columns.places[row.note.at], text: row.note.text, class: classes('note', row.note.tone) };
  const pushes = epochs.some(({ place }) => place > Math.min(note.place, NOTE_PLACE_MAX));
  return pushes ? [[note], epochs] : [[...epochs, note]];
}

function epochLabels(sight: Sight, { places }: Columns, row: Row): Label[] {
  const starts = row.epochs.map(({ at }) => places[at]);
  return row.epochs.map(({ text, epoch }, i) => {
    const isTight = epoch !== undefined && i + 1 < starts.length && starts[i + 1] - starts[i] < EPOCH_ROOM;
    const look = epoch === undefined ? 'epoch' : `epoch ${epochClass(sight, epoch)}`;
    return { place: starts[i], class: look, ...(isTight ? { text: `e${epoch}`, title: text } : { text }) };
  });
}

function lowerLabels(sight: Sight, { edges, places }: Columns, row: Row): Label[] {
  const labels = (row.clients ?? []).flatMap(({ node, at }): Label[] => at === undefined ? [] :
    [{ place: places[at], text: say(sight, '{} at {}', nameOf(sight, node), exactCount(edges[at])), class: 'reads' }]);
  const { highWatermark } = row;
  if (!highWatermark) return labels.slice(0, 2);
  const place = places[highWatermark.at];
  const hasReaderBefore = labels.some((label) => label.place < place);
  const ends = place >= 25 && !(hasReaderBefore && place <= 70);
  return [{ place, text: highWatermark.text, class: 'watermark', ends }, ...labels.slice(0, 2)];
}

function describe(sight: Sight, { edges }: Columns, spans: Span[]): string {
  const stretches = spans.map(([at, epoch, look, labels]) => {
    const offsets = say(sight, 'offsets {} to {}', exactCount(edges[at]), exactCount(edges[at + labels.length] - 1));
    if (look === 'missing') return say(sight, '{} missing', offsets);
    const named = sight.colours ? say(sight, '{} of epoch {}', offsets, epoch) : offsets;
    return `${named}, ${say(sight, cellLook(sight, look))}`;
  });
  return stretches.join('; ') || say(sight, 'empty');
}

const endOf = (spans: Span[]) => Math.max(0, ...spans.map(([at, , , labels]) => at + labels.length));

/** Records that were removed from offsets which the log has filled again. */
function GhostStrip({ ghost, columns }: { ghost: Ghost; columns: Columns }): JSX.Element {
  const sight = useSight();
  const [from, to] = [columns.places[ghost.note.at], columns.places[endOf(ghost.spans)]];
  const beside = from > 100 - to ? { marginRight: `${100 - from}%`, textAlign: 'right' } : { marginLeft: `${to}%` };
  const hasRoom = Math.max(from, 100 - to) >= 22;
  return (
    <div class={classes('ghost', hasRoom && 'beside')}>
      <div class="cells" role="img" aria-label={say(sight, 'Removed: {}', describe(sight, columns, ghost.spans))}>
        <Cells spans={ghost.spans} columns={columns} hasLetters />
      </div>
      <p style={hasRoom ? beside : undefined}>
        <span class={classes('note', ghost.note.tone)}>{ghost.note.text}</span>
      </p>
    </div>
  );
}

/** A replica's log: cells coloured by leader epoch, a post at the high watermark, and a triangle for each reader. */
export function Log({ row, columns, hasLetters }: { row: Row; columns: Columns; hasLetters: boolean }): JSX.Element {
  const sight = useSight();
  const { places } = columns;
  const clients = row.clients ?? [];
  const writer = clients.find((client) => !client.reads && client.broker === row.node);
  const isWaiting = writer?.delay ?? sight.messages.some(({ from, waits }) => waits && from === writer?.node);
  const trouble = writer && troubleOf(sight, writer.node, row.node);
  return (
    <div class="log">
      {upperLines(sight, columns, row).map((labels, i) => <Labels key={i} labels={labels} />)}
      <div class="cells" role="img"
        aria-label={say(sight, 'Log of {}: {}', nameOf(sight, row.node), describe(sight, columns, row.spans))}>
        <Cells spans={row.spans} {...{ columns, hasLetters }} />
        {row.spans.length === 0 && <span class="empty">{say(sight, 'empty log')}</span>}
        {writer && row.spans.length > 0 && (
          <i class={classes('inflow', trouble, (isWaiting || writer.flow !== 'flows') && 'silent')}
            style={{ left: `${places[endOf(row.spans)]}%` }}>
            <i class="tip leftward" />
          </i>
        )}
        {row.highWatermark && <i class="post" style={{ left: `${places[row.highWatermark.at]}%` }} />}
        {clients.map(({ node, at }) =>
          at !== undefined && <i key={node} class="triangle" style={{ left: `${places[at]}%` }} />)}
      </div>
      <Labels labels={lowerLabels(sight, columns, row)} />
      {row.commits?.map(({ at, text }) =>
        <Labels key={text} labels={[{ place: places[at], text, class: 'commit', ends: places[at] >= 50 }]} />)}
      {row.note && <p class="narrow-note"><span class={classes('note', row.note.tone)}>{row.note.text}</span></p>}
      {row.ghosts.map((ghost, i) => <GhostStrip key={i} {...{ ghost, columns }} />)}
    </div>
  );
}
