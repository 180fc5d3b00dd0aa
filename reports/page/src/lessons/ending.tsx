// The last screen of a lesson: its conclusion, and the one comparison that supports it.
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ComparisonPage } from '../charts/comparison.tsx';
import type { Comparison } from '../charts/overview.ts';
import type { Engine } from '../engine/client.ts';
import { addressOf } from '../playground/address.ts';
import { HOME } from '../playground/unrunnable.tsx';
import { useKeys } from '../stage/hooks.ts';
import { type Entry, fileOf, lessonAddress } from './contents.ts';
import { answerOf, type Progress } from './progress.ts';
import type { Lesson, Measure } from './requests.ts';
import { questionsOf } from './steps.ts';
import { Explained, TermsButton } from './terms.tsx';
import { answerText, ENGLISH, useTexts } from './texts.ts';

interface EndingProps {
  engine: Engine;
  entry: Entry;
  /** The lesson that follows this one. */
  next?: Entry;
  progress: Progress;
  header: ComponentChildren;
  /** Shows all charts and figures of both runs instead. */
  isDetailed: boolean;
  /** Whether the learner has met a term. */
  isKnown: (id: string) => boolean;
  onBack: () => void;
  onSave: () => void;
}

/** Asks once, as soon as the answer is wanted. A refusal gives its message. */
function useAnswer<Answer>(isWanted: boolean, ask: () => Promise<Answer>): { answer?: Answer; problem?: string } {
  const [result, setResult] = useState<{ answer?: Answer; problem?: string }>({});
  useEffect(() => {
    if (!isWanted || result.answer) return;
    ask().then((answer) => setResult({ answer }), (error: unknown) => setResult({ problem: (error as Error).message }));
  }, [isWanted]);
  return result;
}

function MeasureBars({ measure: { label, runs } }: { measure: Measure }): JSX.Element {
  const texts = useTexts();
  const most = Math.max(1, ...runs.map(({ amount = 0 }) => amount));
  return (
    <figure class="ending-measure">
      <figcaption>{label}</figcaption>
      {runs.map(({ name, value, amount }, side) => (
        <p key={side} class={`side-${side}`}>
          <span>{name || (side === 0 ? texts.firstRun : texts.theChange)}</span>
          <span>
            {amount !== undefined && <i style={{ width: `${(70 * amount) / most}%` }} />}
            <b>{answerText(texts, value || 'none')}</b>
          </span>
        </p>
      ))}
    </figure>
  );
}

function Kafka4Note({ lesson, namesZooKeeper }: { lesson: Lesson; namesZooKeeper: boolean }): JSX.Element | null {
  const { parts, kafka4 } = lesson;
  const texts = useTexts();
  const hasZooKeeper = namesZooKeeper && parts.some(({ mode }) => mode === 'zookeeper');
  if (!hasZooKeeper && !kafka4) return null;
  const label = hasZooKeeper ? texts.noZooKeeper : texts.kafka4;
  return <p class="ending-kafka4"><b>{label}</b> <Explained text={kafka4} /></p>;
}

export function Ending({ engine, entry, next, progress, header, isDetailed, ...rest }: EndingProps): JSX.Element {
  const texts = useTexts();
  const { lesson, judged } = progress;
  const rightAtFirst = Object.values(judged).filter((one) => one?.first.verdict.right).length;
  const [first, second] = lesson.parts;
  const measured = useAnswer(lesson.has_measure, async () => answerOf(await engine.ask('measure', fileOf(entry))));
  // Designs have no two runs to compare. The engine's sentences are English, so they get no name from the lesson.
  const canCompare = lesson.parts.every(({ rounds }) => rounds[0].curtain);
  const both = { text: first.text, label: ENGLISH.firstRun, other: second.text, other_label: ENGLISH.theChange };
  const compared = useAnswer(canCompare && (isDetailed || !lesson.has_measure), async (): Promise<Comparison> =>
    answerOf(await engine.ask('compare', both)).comparison);
  const freePlay = useAnswer(true, () => addressOf(first.text, 0));
  useKeys({ ArrowLeft: rest.onBack });
  if (isDetailed && compared.answer) {
    return <ComparisonPage comparison={compared.answer} header={header} chooser={lesson.switch_label} />;
  }
  const endsCourse = entry.isTopic && !entry.own && !next?.isTopic;
  const usually = <Explained text={lesson.usually} />;
  const problem = measured.problem ?? compared.problem;
  return (
    <div class="shell">
      {header}
      <main class="ending panel-text reading" tabIndex={0}>
        <p class="panel-tag">
          {endsCourse && `${texts.endOfCourse} · `}{texts.score(rightAtFirst, questionsOf(lesson).length)}
        </p>
        {lesson.usually && <p class="ending-usually"><span>{texts.usually}</span> <q>{usually}</q></p>}
        <h2>
          {lesson.usually && <><span class="ending-label">{texts.precisely}</span>{' '}</>}
          <Explained text={`${lesson.precisely} ${lesson.conclusion}`.trim() || texts.finished} />
        </h2>
        {measured.answer && <MeasureBars measure={measured.answer} />}
        {!lesson.has_measure && compared.answer && <p class="ending-measure">{compared.answer.headline}</p>}
        <Kafka4Note lesson={lesson} namesZooKeeper={rest.isKnown('ZooKeeper')} />
        <div class="ending-actions">
          <a class="btn" href={freePlay.answer}>{texts.freePlay}</a>
          <button class="btn" onClick={rest.onSave}>{texts.saveSheet}</button>
        </div>
        {problem && <p role="alert">{problem}</p>}
      </main>
      <footer class="calm-footer">
        <nav aria-label={texts.steps}>
          <button class="btn" onClick={rest.onBack}>{texts.back}</button>
          <TermsButton />
          {next && !endsCourse
            ? <a class="btn go" href={lessonAddress(next)}>{texts.nextLesson}</a>
            : <a class="btn go" href={HOME}>{texts.allLessons}</a>}
        </nav>
      </footer>
    </div>
  );
}
