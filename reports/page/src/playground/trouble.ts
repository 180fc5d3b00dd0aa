// What is wrong with the cluster at the cursor, as the curtain names it.
import type { RunData } from '../data.ts';
import { boardAt, clusterAt, frameAt } from '../picture/scene.ts';
import { lengthText } from '../stage/words.ts';

export interface Trouble {
  tag: 'Outage' | 'Data loss' | 'Trouble';
  title: string;
  /** Nothing waits for a repair or a timeout, so the panel also offers the next fault. */
  isSteady: boolean;
}

function zombieAt({ scene, nodes }: RunData, moment: number): string | undefined {
  const { board } = frameAt(scene, moment);
  const row = boardAt(scene, board, moment).rows.find(({ look }) => look === 'zombie');
  return row && board < scene.partitions.length
    ? `${nodes[row.node].name} still believes that it leads ${scene.partitions[board]}.` : undefined;
}

export function troubleAt(run: RunData, moment: number): Trouble | undefined {
  const { t, line, kind } = run.moments[moment];
  const { countdown, reasons, partitions, headline, gauges, totals: [, , lost] } = clusterAt(run.scene, moment);
  const tag = gauges.leaderless ? 'Outage' : 'Trouble';
  const zombie = zombieAt(run, moment);
  if (t < 0) return undefined;
  if (countdown) return { tag, title: `In ${lengthText(countdown.due - t)}, ${countdown.expiry}.`, isSteady: false };
  if (lost > 0 && !gauges.leaderless) {
    const title = lost === 1 ? '1 record is lost.' : `${lost.toLocaleString('en')} records are lost.`;
    return { tag: 'Data loss', title, isSteady: !zombie };
  }
  if (zombie) return { tag, title: zombie, isSteady: false };
  if (headline.tone !== 'bad' && headline.tone !== 'warn') return undefined;
  const { stress = '', rest = '' } = partitions.stress ? partitions : headline;
  const isSteady = headline.tone === 'warn';
  return { tag, title: (line < 0 && !kind && !isSteady && reasons[0]) || stress + rest, isSteady };
}
