// The footer of a lesson: the panel, Back, "Why?" and Next.
import type { ComponentChildren, JSX } from 'preact';
import { cursorAt } from '../stage/cursor.ts';
import { Scrubber } from '../stage/footer.tsx';
import { useKeys } from '../stage/hooks.ts';
import { WhyButton } from '../stage/why.tsx';
import { canTurn, type Moves, type Progress } from './progress.ts';
import { useTexts } from './texts.ts';

interface CalmFooterProps {
  progress: Progress;
  moves: Moves;
  children: ComponentChildren;
}

export function CalmFooter({ progress, moves, children }: CalmFooterProps): JSX.Element {
  const texts = useTexts();
  const { steps, at, beats, beat, cursor, ran: { run } } = progress;
  const step = steps[at];
  const [back, next] = [() => moves.turn(-1), () => moves.turn(1)];
  useKeys({ ArrowLeft: back, ArrowRight: next, n: next });
  return (
    <footer class="calm-footer">
      {step.kind === 'ask' && step.question.kind === 'design' && (
        <Scrubber data={run} moment={cursor.moment} onMoment={(moment) => moves.setCursor(cursorAt(run, moment))} />
      )}
      <section class={step.kind === 'ask' ? 'curtain' : 'curtain open'} aria-label={texts.curtain}>
        {children}
      </section>
      <nav aria-label={texts.steps}>
        <p class="calm-beats" aria-hidden="true">
          {beats.length > 1 && beats.map((_, i) => <i key={i} class={i <= beat ? 'seen' : undefined} />)}
        </p>
        <button class="btn" aria-disabled={!canTurn(progress, -1)} onClick={back}>{texts.back}</button>
        <WhyButton label={texts.why} />
        <button class="btn go" aria-disabled={!canTurn(progress, 1)} onClick={next}>{texts.next}</button>
      </nav>
    </footer>
  );
}
