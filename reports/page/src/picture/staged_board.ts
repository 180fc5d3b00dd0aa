// A board as a lesson draws it.
import type { Board, Row } from './scene.ts';
import { say, serverOf, type Sight } from './sight.ts';

function bareRow(sight: Sight, { node, distances }: Row): Row {
  const { look, state = say(sight, 'running') } = serverOf(sight, node);
  return { node, look, role: state, distances, epoch: 0, spans: [], epochs: [], ghosts: [] };
}

/** Applies `isCourse` and `isBare` of the sight. */
export function stagedBoard(sight: Sight, board: Board): Board {
  const rows = sight.isCourse ? [...board.rows].sort((a, b) => a.node - b.node) : board.rows;
  if (!sight.isBare) return { ...board, rows };
  return { edges: [], rows: rows.map((row) => bareRow(sight, row)), summary: say(sight, 'Brokers') };
}
