import type { ComponentChildren, JSX } from 'preact';
import { Turns } from './calm_footer.tsx';
import type { Moves, Progress } from './progress.ts';
import { TermList, TermsButton } from './terms.tsx';
import { useTexts } from './texts.ts';
import type { Term } from './vocabulary.ts';

interface NewTermsProps {
  terms: Term[];
  header: ComponentChildren;
  progress: Progress;
  moves: Moves;
}

/** Explains terms before the screen that first uses them, so no answer decides whether the learner meets them. */
export function NewTerms({ terms, header, progress, moves }: NewTermsProps): JSX.Element {
  const texts = useTexts();
  return (
    <div class="shell">
      {header}
      <main class="ending new-terms panel-text reading" tabIndex={0}>
        <h2 class="panel-tag">{texts.newTerms}</h2>
        <TermList terms={terms} />
      </main>
      <footer class="calm-footer"><Turns {...{ progress, moves }}><TermsButton /></Turns></footer>
    </div>
  );
}
