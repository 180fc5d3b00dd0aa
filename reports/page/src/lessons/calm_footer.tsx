// The footer of a lesson: the panel, Back, the terms, "Why?" and Next.
import type { ComponentChildren, JSX } from 'preact';
import { cursorAt, cursorAtTime } from '../stage/cursor.ts';
import { Scrubber } from '../stage/footer.tsx';
import { useKeys } from '../stage/hooks.ts';
import { WhyButton } from '../stage/why.tsx';
import { SECOND } from '../stage/words.ts';
import { canTurn, type Moves, type Progress } from './progress.ts';
import { TermsButton } from './terms.tsx';
import { useTexts } from './texts.ts';

interface CalmFooterProps {
  progress: Progress;
  moves: Moves;
  children: ComponentChildren;
}

/** Back and Next, with further buttons between them. */
export function Turns({ progress, moves, children }: CalmFooterProps): JSX.Element {
  const texts = useTexts();
  const { beats, beat } = progress;
  const [back, next] = [() => moves.turn(-1), () => moves.turn(1)];
  useKeys({ ArrowLeft: back, ArrowRight: next, n: next });
  return (
    <nav aria-label={texts.steps}>
      <p class="calm-beats" aria-hidden="true">
        {beats.length > 1 && beats.map((_, i) => <i key={i} class={i <= beat ? 'seen' : undefined} />)}
      </p>
      <button class="btn" aria-disabled={!canTurn(progress, -1)} onClick={back}>{texts.back}</button>
      {children}
      <button class="btn go" aria-disabled={!canTurn(progress, 1)} onClick={next}>{texts.next}</button>
    </nav>
  );
}

/** The arrow keys move the slider by a second, or by one moment if no moment lies within that second. */
function DesignScrubber({ progress: { cursor, ran: { run } }, moves }: Omit<CalmFooterProps, 'children'>): JSX.Element {
  const onMoment = (moment: number) => moves.setCursor(cursorAt(run, moment));
  const keyPressed = (event: KeyboardEvent) => {
    const by = event.key === 'ArrowRight' ? 1 : event.key === 'ArrowLeft' ? -1 : 0;
    if (by === 0 || event.altKey || event.metaKey) return;
    event.preventDefault();
    const { moment } = cursorAtTime(run, run.moments[cursor.moment].t + by * SECOND);
    onMoment(moment === cursor.moment ? moment + by : moment);
  };
  return <Scrubber data={run} moment={cursor.moment} onMoment={onMoment} onKeyDown={keyPressed} />;
}

export function CalmFooter({ progress, moves, children }: CalmFooterProps): JSX.Element {
  const texts = useTexts();
  const step = progress.steps[progress.at];
  return (
    <footer class="calm-footer">
      {step.kind === 'ask' && step.question.kind === 'design' && <DesignScrubber {...{ progress, moves }} />}
      <section class={step.kind === 'ask' ? 'curtain' : 'curtain open'} aria-label={texts.curtain}>
        {children}
      </section>
      <Turns {...{ progress, moves }}><TermsButton /><WhyButton /></Turns>
    </footer>
  );
}
