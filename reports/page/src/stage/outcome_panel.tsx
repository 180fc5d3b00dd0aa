import type { ComponentChildren, JSX } from 'preact';
import type { Overview } from '../charts/overview.ts';
import { beginOf, PhaseBar, timeScale } from '../charts/plot.tsx';
import type { RunData } from '../data.ts';
import { useSay } from './language.ts';
import { Panel } from './panel.tsx';
import { runOf } from './stage.tsx';
import { lengthText, verdictOf } from './words.ts';

function Phases({ overview: { episode, phases }, now }: { overview: Overview; now: number }): JSX.Element | null {
  const say = useSay();
  if (!episode || phases.length === 0) return null;
  const mark = say('now');
  const x = timeScale(...episode);
  const longest = Math.max(...phases.map(({ length }) => length));
  const places = phases.flatMap(({ from, until }, i) => (from.some((t, k) => t <= now && now < until[k])
    ? x(from.reduce((sum, t, k) => sum + Math.max(0, Math.min(now, until[k]) - t), beginOf(phases, i))) : []));
  return (
    <div class="phases">
      {places.map((place) => <b key={place} style={{ left: `${place}%`, translate: `-${place}%` }}>{mark}</b>)}
      <PhaseBar phases={phases} x={x} />
      <ol>
        {phases.map(({ title, text, length }) => (
          <li key={text} class={length === longest ? 'longest' : ''} title={say(text)}>
            <span>{say(title)}</span><b>{lengthText(length)}</b>{length === longest && <small>{say(text)}</small>}
          </li>
        ))}
      </ol>
    </div>
  );
}

interface OutcomeProps {
  data: RunData;
  moment: number;
  actions: ComponentChildren;
}

/** The impact of a run, after the audit's finding or the reason of a failed check. The whole story has the details. */
export function OutcomePanel({ data, moment, actions }: OutcomeProps): JSX.Element {
  const { overview, finding } = data;
  const say = useSay();
  const verdict = finding ? undefined : verdictOf(data);
  const broken = runOf(data).marks.find((mark: { fails: boolean }) => mark.fails);
  const reason = verdict && (broken ? `${broken.name} is broken: ${broken.what}` : data.complaints[0]);
  const tag = verdict ? (
    <span class="verdict">
      {say(verdict.text + (verdict.tone === 'bad' && data.found.length > 0 ? `: ${data.found[0]}` : ''))}
    </span>
  ) : say(finding?.title ?? 'Impact over the whole run');
  const impact = (
    <span class="impact">
      {say(overview.headline)} <span data-ink="bad">{say(overview.harm)}</span>{' '}
      <span class="relief">{say(overview.relief)}</span>
    </span>
  );
  // A name such as t-0 or log-matching keeps its small letter.
  const title = finding?.cause ?? reason?.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
  return (
    <Panel tag={tag} tone={finding ? 'bad' : verdict?.tone} title={title && say(title)} actions={actions}>
      {finding?.fix && <p><b>{say('Fix:')}</b> {say(finding.fix)}</p>}
      {title ? <p>{impact}</p> : <h2 class="long">{impact}</h2>}
      {data.range && <p class="range">{data.range}</p>}
      {overview.settings && !finding && <p>{say(overview.settings)}</p>}
      {overview.caveats.map((caveat) => <p key={caveat}>{say(caveat)}</p>)}
      {overview.origin && <p class="impact-note">{say(overview.origin)}</p>}
      <Phases overview={overview} now={data.moments[moment].t} />
      {[overview.recovery, ...overview.notes].map((note) => <p key={note} class="impact-note">{say(note)}</p>)}
    </Panel>
  );
}
