// Messages and faulty links. Their words stand in the gaps between the rows, and lines join the rows that they connect.
import type { JSX } from 'preact';
import { Bolt, Pick } from './pick.tsx';
import type { Board, Link, Message, Row } from './scene.ts';
import { canPick, classes, joins, linkTarget, nameOf, say, type Sight, useSight } from './sight.ts';

const LANES = 3;
/** About this many letters fit on one line of a gap. */
const GAP_LETTERS = 118;

/** The grid's first line is the ruler. Rows and gaps alternate after it. */
export const gridLineOf = (row: number): number => 2 + 2 * row;

const rowOf = (board: Board, node: number) => board.rows.findIndex((row) => row.node === node);

/** The gap next to row `near`, on the side of row `far`. Either may be -1, for a node without a row. */
function gapOf(board: Board, near: number, far: number): number {
  const last = Math.max(0, board.rows.length - 2);
  if (near < 0) return far < 0 ? last : Math.min(far, last);
  return far >= 0 && far < near ? near - 1 : Math.min(near, last);
}

function gapOfMessage(board: Board, { from, to, waits, parked }: Message): number {
  const [sender, receiver] = [rowOf(board, from), rowOf(board, to)];
  return waits || parked ? gapOf(board, sender, receiver) : gapOf(board, receiver, sender);
}

function gapOfLink(board: Board, link: Link): number {
  const first = (nodes: number[]) => board.rows.findIndex((row) => nodes.includes(row.node));
  return gapOf(board, first(link.from), first(link.to));
}

function MessagePill({ message }: { message: Message }): JSX.Element {
  const sight = useSight();
  const receiver = message.to === message.from ? say(sight, 'itself') : nameOf(sight, message.to);
  return (
    <p class={classes('pill', message.waits && 'waits', message.parked && 'parked')}>
      <b>{nameOf(sight, message.from)} <i class="to" role="img" aria-label={say(sight, 'to')} /> {receiver}</b>{' '}
      {message.waits ? say(sight, '{}: no answer', message.text) : message.text}
    </p>
  );
}

function LinkPill({ link }: { link: Link }): JSX.Element {
  const sight = useSight();
  const look = classes('pill', link.cut ? 'cut' : 'slow');
  if (link.from.length > 1 || link.to.length > 1) return <p class={look}>{link.text}</p>;
  return <Pick class={look} target={linkTarget(sight, link.from[0], link.to[0])} label={link.text}>{link.text}</Pick>;
}

/** Each gap offers the link between the leader and the neighbouring row that is further from the leader. */
function LinkButton({ board, gap }: { board: Board; gap: number }): JSX.Element | null {
  const sight = useSight();
  if (!canPick(sight, 'link') || gap + 1 >= board.rows.length) return null;
  const leader = Math.max(0, board.rows.findIndex(({ look }) => look === 'leader' || look === 'elected'));
  const [from, to] = [board.rows[leader].node, board.rows[gap < leader ? gap : gap + 1].node];
  const names = [nameOf(sight, from), nameOf(sight, to)];
  return (
    <Pick class="link" target={linkTarget(sight, from, to)} label={say(sight, 'link {}', names.join(' '))}>
      {say(sight, 'link {}', names.join(' – '))}<Bolt />
    </Pick>
  );
}

/** The words of each gap. Words that find their own gap full go to the emptiest gap. */
export function gapsOf({ messages, frame }: Sight, board: Board): JSX.Element[][] {
  const gaps = board.rows.slice(0, Math.max(1, board.rows.length - 1)).map((): JSX.Element[] => []);
  const letters = gaps.map(() => 0);
  const add = (wanted: number, length: number, pill: JSX.Element) => {
    const fewest = Math.min(...letters);
    const moves = letters[wanted] > fewest && letters[wanted] + length > GAP_LETTERS;
    const gap = moves ? letters.indexOf(fewest) : wanted;
    letters[gap] += length;
    gaps[gap]?.push(pill);
  };
  const hasLoss = ({ spans, ghosts }: Row) =>
    [...spans, ...ghosts.flatMap((ghost) => ghost.spans)].some(([, , look]) => look === 'lost');
  const addMessage = (one: Message) =>
    add(gapOfMessage(board, one), one.text.length + (one.waits ? 26 : 15), <MessagePill message={one} />);
  messages.filter(({ waits }) => !waits).forEach(addMessage);
  for (const link of frame.links) add(gapOfLink(board, link), link.text.length + 6, <LinkPill link={link} />);
  for (const text of board.losses ?? []) {
    add(gapOf(board, board.rows.findIndex(hasLoss), -1), text.length + 4, <p class="pill loss">{text}</p>);
  }
  messages.filter(({ waits }) => waits).forEach(addMessage);
  return gaps;
}

export function Gap({ board, gap, children }: { board: Board; gap: number; children: JSX.Element[] }): JSX.Element {
  return (
    <div class="gap" style={{ gridRow: gridLineOf(gap) + 1 }}>
      <div class="pills">{children}</div>
      <LinkButton {...{ board, gap }} />
    </div>
  );
}

interface Line {
  upper: number;
  lower: number;
  look: string;
  points?: 'up' | 'down';
}

const isStraight = ({ upper, lower }: Line) => lower === upper + 1;

function linesOf({ messages, frame }: Sight, board: Board): Line[] {
  const lines: Line[] = [];
  board.rows.forEach(({ node: a }, upper) => board.rows.forEach(({ node: b }, lower) => {
    if (upper >= lower) return;
    const links = frame.links.filter((link) => joins(link, a, b) || joins(link, b, a));
    const link = links.find(({ cut }) => cut) ?? links[0];
    const points = link?.oneWay && links.length === 1 ? (joins(link, a, b) ? 'down' : 'up') : undefined;
    if (link) lines.push({ upper, lower, look: link.cut ? 'cut' : 'slow', points });
    for (const { from, to, waits, parked } of messages) {
      if (!(from === a && to === b) && !(from === b && to === a)) continue;
      if (parked || (waits && link?.cut)) continue;
      lines.push({ upper, lower, look: waits ? 'silent' : '', points: from === a ? 'down' : 'up' });
    }
  }));
  // The room beside the frames holds only a few brackets. The words in the gaps name every link.
  const brackets = lines.filter((line) => !isStraight(line)).sort((a, b) => Number(!a.points) - Number(!b.points));
  return [...lines.filter(isStraight), ...brackets.slice(0, LANES)];
}

/** Neighbouring rows are joined straight across their gap. Other rows are joined by a bracket beside the frames. */
export function Lines({ board }: { board: Board }): JSX.Element {
  const lines = linesOf(useSight(), board);
  const sharesWay = (a: Line, b: Line) => (isStraight(a) ? isStraight(b) && a.upper === b.upper : !isStraight(b));
  return (
    <>
      {lines.map((line, i) => {
        const lane = lines.slice(0, i).filter((other) => sharesWay(line, other)).length % LANES;
        const first = gridLineOf(line.upper) + (isStraight(line) ? 1 : 0);
        return (
          <i key={i} class={classes(isStraight(line) ? 'straight' : 'bracket', line.look)}
            style={{ gridRow: `${first} / ${gridLineOf(line.lower)}`, '--lane': lane }}>
            {line.points && <i class={`tip ${line.points}`} />}
            {line.look === 'cut' && <i class="cross" />}
          </i>
        );
      })}
    </>
  );
}
