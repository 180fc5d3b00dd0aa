import type { ComponentChildren, JSX } from 'preact';
import type { RunData } from '../data.ts';
import { Panel } from './panel.tsx';
import { runOf } from './stage.tsx';
import { verdictOf } from './words.ts';

/** The verdict of a run and its main reason. The whole story has the details. */
export function OutcomePanel({ data, actions }: { data: RunData; actions: ComponentChildren }): JSX.Element {
  const run = runOf(data);
  const { tone, text } = verdictOf(data);
  const broken = run.marks.find((mark: { fails: boolean }) => mark.fails);
  const reason = broken ? `${broken.name} is broken: ${broken.what}` : run.data.complaints[0] || run.data.losses;
  const title: string = reason || run.data.clients.at(-1) || run.data.score;
  const tag = <span class="verdict">{text}{tone === 'bad' && data.found.length > 0 && `: ${data.found[0]}`}</span>;
  // A name such as t-0 or log-matching keeps its small letter.
  const capitalised = title.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
  return <Panel tag={tag} tone={tone} title={capitalised.replace(/ full isr$/, ' full ISR')} actions={actions} />;
}
