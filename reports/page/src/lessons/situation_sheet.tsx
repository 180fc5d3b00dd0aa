import { Fragment, type JSX } from 'preact';
import { Sheet } from '../stage/sheet.tsx';
import type { Progress } from './progress.ts';
import { usesIn } from './terms.tsx';
import { useTexts } from './texts.ts';

/** The lesson's story and the terms that it uses. The change of part 2 appears only once that part has begun. */
export function SituationSheet({ progress, onClose }: { progress: Progress; onClose: () => void }): JSX.Element {
  const texts = useTexts();
  const { lesson, steps, at } = progress;
  const isChanged = steps[at].part > 0;
  const asked = steps.slice(0, at + 1).flatMap((step) => (step.kind === 'ask' ? [step.question.ask] : []));
  const uses = usesIn([lesson.story, isChanged ? lesson.switch_ask : '', ...asked].join(' '), lesson.terms);
  return (
    <Sheet title={texts.situation} closeLabel={texts.close} onClose={onClose}>
      <div class="side-body reading lesson-situation" tabIndex={0} role="group" aria-label={lesson.title}>
        <p>{lesson.story}</p>
        {isChanged && <><h3>{texts.change}</h3><p>{lesson.switch_ask}</p></>}
        <h3>{texts.terms}</h3>
        <dl>
          {uses.map(({ term }) => <Fragment key={term.name}><dt>{term.name}</dt><dd>{term.meaning}</dd></Fragment>)}
        </dl>
      </div>
    </Sheet>
  );
}
