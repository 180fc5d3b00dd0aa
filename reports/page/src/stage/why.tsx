import { createContext, type JSX } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import type { RunData } from '../data.ts';
import type { Run } from '../lanes/run.js';
import { useSay } from './language.ts';
import { Sheet } from './sheet.tsx';
import { clockText } from './words.ts';

/** The steps that led to a row, in the order of time. `left` counts the steps that were left out. */
export interface Causes {
  left: number;
  /** The story lines that tell the causes, the most important first. */
  lines: number[];
  steps: { row: number; what: string; why: string }[];
}

/** Finds the causes of a row. The promise is rejected with a message for the user. */
export type Explain = (row: number) => Promise<Causes>;

export function embeddedCauses(data: RunData, row: number): Causes | undefined {
  const { causes = [] } = data as RunData & { causes?: (Causes & { row: number })[] };
  return causes.find((one) => one.row === row);
}

export const AskWhy = createContext<() => void>(() => undefined);

/** Opens the causes of the event at the cursor. The button works anywhere inside a `Stage`. */
export function WhyButton({ quiet = false }: { quiet?: boolean }): JSX.Element {
  const say = useSay();
  return <button class={quiet ? 'quiet' : 'btn'} onClick={useContext(AskWhy)}>{say('Why?')}</button>;
}

const CHAIN_LENGTH = 8;

/** A report stores the causes of its story only. For any other row, the messages and timers are followed back. */
function chainTo(run: Run, row: number): Causes {
  const rows = [row];
  while (rows.length < CHAIN_LENGTH && !run.isPeriodic(rows[0]) && run.cause(rows[0]) >= 0) {
    rows.unshift(run.cause(rows[0]));
  }
  return { left: 0, lines: [], steps: rows.map((at) => ({ row: at, what: run.label(at), why: '' })) };
}

export function useCauses(run: Run, row: number, explain?: Explain): Causes | string {
  const [answer, setAnswer] = useState<{ row: number; causes: Causes | string }>();
  const known = embeddedCauses(run.data, row) ?? (explain && !run.isFault(row) ? undefined : chainTo(run, row));
  useEffect(() => {
    if (known) return undefined;
    let isWanted = true;
    void explain?.(row).catch((error: Error) => error.message).then((causes) => isWanted && setAnswer({ row, causes }));
    return () => {
      isWanted = false;
    };
  }, [run, row]);
  return known ?? (answer?.row === row ? answer.causes : 'Looking for the causes…');
}

interface WhySheetProps {
  run: Run;
  /** The row in question. It stays the same while the user visits its causes. */
  asked: number;
  row: number;
  explain?: Explain;
  onRow: (row: number) => void;
  onClose: () => void;
}

export function WhySheet({ run, asked, row, explain, onRow, onClose }: WhySheetProps): JSX.Element {
  const causes = useCauses(run, asked, explain);
  return (
    <Sheet title="Why?" onClose={onClose}>
      <div class="side-body reading">
        {typeof causes === 'string' ? <p>{causes}</p> : (
          <>
            <ol class="steps numbered">
              {causes.steps.map((step) => (
                <li key={step.row} aria-current={step.row === row ? 'step' : undefined}>
                  <button onClick={() => onRow(step.row)}>
                    <time>{clockText(run.t[step.row])}</time>
                    <span><b>{run.whoOf(step.row)}</b> {step.what}{step.why && <small>{step.why}</small>}</span>
                  </button>
                </li>
              ))}
            </ol>
            {run.isFault(asked) && <p>The scenario injects this step.</p>}
            {!run.isFault(asked) && causes.steps.length < 2 && <p>No fault or earlier message led to this step.</p>}
            {causes.left > 0 && <p>Less important steps that are not shown: {causes.left.toLocaleString('en')}.</p>}
          </>
        )}
      </div>
    </Sheet>
  );
}
