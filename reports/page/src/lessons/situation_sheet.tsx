import type { JSX } from 'preact';
import { Sheet } from '../stage/sheet.tsx';
import type { Progress } from './progress.ts';
import { Explained, TermsButton } from './terms.tsx';
import { useTexts } from './texts.ts';

/** The lesson's story. The change of part 2 appears only once that part has begun. */
export function SituationSheet({ progress, onClose }: { progress: Progress; onClose: () => void }): JSX.Element {
  const texts = useTexts();
  const { lesson, steps, at } = progress;
  const isChanged = steps[at].part > 0;
  return (
    <Sheet title={texts.situation} closeLabel={texts.close} onClose={onClose}>
      <div class="side-body reading lesson-situation" tabIndex={0} role="group" aria-label={lesson.title}>
        <p><Explained text={lesson.story} /></p>
        {isChanged && <><h3>{texts.change}</h3><p><Explained text={lesson.switch_ask} /></p></>}
        <TermsButton />
      </div>
    </Sheet>
  );
}
