import type { JSX } from 'preact';
import { useSay } from '../stage/language.ts';
import { OutcomePanel } from '../stage/outcome_panel.tsx';
import { Panel } from '../stage/panel.tsx';
import { runOf } from '../stage/stage.tsx';
import { addingFault, typing } from './changes.ts';
import type { Experiment, Shown } from './experiment.ts';
import { OutagePanel, RepairButton } from './outage_panel.tsx';
import { hasGroup, withoutExpectations } from './scenario_text.ts';
import { sideEffects } from './side_effects.ts';
import { troubleAt } from './trouble.ts';

interface TurnPanelProps {
  experiment: Experiment;
  shown: Shown;
  isRevealed: boolean;
  lifted: boolean;
  onLifted: (lifted: boolean) => void;
  onWhatHelps: () => void;
  hasMore: boolean;
}

/** What the curtain says in the playground: an invitation, the last change, a running outage, or the outcome. */
export function TurnPanel(props: TurnPanelProps): JSX.Element {
  const { experiment, shown, isRevealed, lifted, onLifted, onWhatHelps, hasMore } = props;
  const data = shown.answer.run;
  const say = useSay();
  const hidesSomething = hasMore || shown.answer.faults.some(({ index }) => index >= 0);
  const curtain = (lifted || (!isRevealed && hidesSomething)) && (
    <button class="btn second" onClick={() => onLifted(!lifted)}>
      {say(lifted ? 'Lower the curtain' : 'Lift the curtain')}
    </button>
  );
  if (shown.notice) {
    const undo = <button class="btn second" onClick={experiment.undo}>{say('Take it back')}</button>;
    const { tag, title, note, origin } = shown.notice;
    const effects = origin ? sideEffects(origin.before, shown.answer, origin.asked) : [];
    const showResult = () => {
      onLifted(true);
      experiment.setCursor(shown.cursor); // this ends the notice
    };
    const label = isRevealed ? 'Show the result' : 'Lift the curtain';
    const lift = <button class="btn second" onClick={showResult}>{say(label)}</button>;
    return (
      <Panel tag={say(tag)} title={say(title)} actions={<>{undo}{lift}</>}>
        {[...effects, note].map((text) => text && <p key={text}>{say(text.trim())}</p>)}
      </Panel>
    );
  }
  const isBroken = runOf(data).marks.some((mark: { fails: boolean }) => mark.fails);
  const unjudged = isRevealed && data.verdict === 'FAIL' && !isBroken ? withoutExpectations(shown.text) : shown.text;
  if (unjudged !== shown.text) {
    const remove = () => experiment.replace({ ...typing(shown, unjudged), notice: undefined });
    return (
      <Panel tag={say('No invariant is broken')} tone="warn"
        title={say('The run differs from what the text lists under "expect".')}
        actions={<button class="btn go" onClick={remove}>{say('Remove the expectations')}</button>} />
    );
  }
  const { topic } = shown.answer;
  const [role, target] = topic ? ['leader', `leader(${topic.name}-0)`] : ['controller'];
  const crash = (
    <button class="btn" onClick={() => experiment.apply((now) => addingFault(now, { crash: target ?? role }))}>
      {say(`Crash the ${role}`)}
    </button>
  );
  const helps = <button class="btn go" onClick={onWhatHelps}>{say('What helps?')}</button>;
  if (isRevealed) return <OutcomePanel data={data} moment={shown.cursor.moment} actions={<>{helps}{curtain}</>} />;
  const trouble = troubleAt(data, shown.cursor.moment);
  if (trouble) return <OutagePanel {...{ experiment, shown, trouble, crash, curtain }} />;
  const repair = <RepairButton {...{ experiment, shown }} />;
  const targets = hasGroup(shown.text) ? `a broker${hasMore ? ', a link' : ''} or a consumer`
    : hasMore ? 'a broker, a link or a rack' : 'a broker in the picture';
  const title = `Break something. Choose ${targets}.`;
  return <Panel tag={say('Your turn')} title={say(title)} actions={<>{crash}{repair}{curtain}</>} />;
}
