// What the curtain says at each step of a lesson.
import type { JSX } from 'preact';
import { HOME } from '../playground/unrunnable.tsx';
import { Panel } from '../stage/panel.tsx';
import { WhyButton } from '../stage/why.tsx';
import { AnswerControls } from './answer_controls.tsx';
import { type Entry, lessonAddress } from './contents.ts';
import { DesignPanel } from './design_panel.tsx';
import type { Moves, Progress } from './progress.ts';
import { momentShowing, type QuestionStep, questionsOf } from './steps.ts';
import { Explained, ExplainedTitle } from './terms.tsx';
import { TEXTS } from './texts.ts';

interface StepProps {
  progress: Progress;
  moves: Moves;
  problem: string;
  /** The lesson that follows this one. */
  next?: Entry;
  onSave: () => void;
}

function Intro({ progress: { lesson, steps, at }, moves, problem }: StepProps): JSX.Element {
  const isFirst = steps[at].part === 0;
  const actions = (
    <>
      <button class="btn" onClick={() => { moves.goTo(at + 1); }}>{TEXTS.toQuestion}</button>
      <span>{TEXTS.orPlay}</span>
    </>
  );
  return (
    <Panel tag={isFirst ? TEXTS.situation : TEXTS.change} actions={actions}>
      {isFirst ? <p class="lesson-story"><Explained text={lesson.story} /></p>
        : <ExplainedTitle text={lesson.switch_ask} />}
      {problem && <p role="alert">{problem}</p>}
    </Panel>
  );
}

function Ask({ progress, moves, problem, step: { question } }: StepProps & { step: QuestionStep }): JSX.Element {
  const questions = questionsOf(progress.lesson);
  const tag = TEXTS.predict(questions.indexOf(question) + 1, questions.length);
  if (question.kind === 'design') return <DesignPanel {...{ tag, question, progress, moves, problem }} />;
  const hasRoomForHint = question.kind === 'one_of' && question.options.join().length < 8;
  const hint = progress.steps[progress.at + 1].kind === 'ask' ? TEXTS.moreFirst : TEXTS.liftsCurtain;
  const actions = (
    <>
      <AnswerControls question={question} onAnswer={moves.answer} />
      {hasRoomForHint && <span>{hint}</span>}
    </>
  );
  return (
    <Panel tag={tag} actions={actions}>
      <ExplainedTitle text={question.ask} />
      {problem && <p role="alert">{problem}</p>}
    </Panel>
  );
}

function Reveal({ progress, moves, problem, step }: StepProps & { step: QuestionStep }): JSX.Element | null {
  const { lesson, steps, at, verdicts } = progress;
  const verdict = verdicts[step.question.id];
  if (!verdict) return null;
  const { right, said, truth, because, finding } = verdict;
  const { run } = progress.ran;
  const isTold = run.story[run.moments[momentShowing(run, verdict.proof)].line]?.sentence === finding;
  const designTag = right ? TEXTS.designWorks : TEXTS.designFails;
  const tag = truth === undefined ? designTag : right ? TEXTS.right(said) : TEXTS.wrong(said, truth);
  const onward = {
    ask: TEXTS.nextQuestion, reveal: TEXTS.nextAnswer, intro: TEXTS.again(lesson.switch_label), end: TEXTS.finish,
  };
  const actions = (
    <>
      <button class="btn go" onClick={() => { moves.goTo(at + 1); }}>{onward[steps[at + 1].kind]}</button>
      {truth === undefined && !right && (
        <button class="btn" onClick={() => { moves.goTo(at - 1); }}>{TEXTS.tryAgain}</button>
      )}
      <WhyButton />
    </>
  );
  return (
    <Panel tag={tag} tone={right ? 'good' : 'bad'} actions={actions}>
      {step.round.questions.length > 1 && <p class="lesson-aside">{step.question.ask}</p>}
      <ExplainedTitle text={because || finding} />
      {because && !isTold && <p class="lesson-aside">{finding}</p>}
      {problem && <p role="alert">{problem}</p>}
    </Panel>
  );
}

function End({ progress: { lesson, rightAtFirst }, next, onSave }: StepProps): JSX.Element {
  const actions = (
    <>
      <a class="btn go" href={next ? lessonAddress(next) : HOME}>
        {next ? (next.isTopic ? TEXTS.nextTopic : TEXTS.nextLesson) : TEXTS.allLessons}
      </a>
      <button class="btn" onClick={onSave}>{TEXTS.saveSheet}</button>
    </>
  );
  return (
    <Panel tag={TEXTS.score(rightAtFirst, questionsOf(lesson).length)} actions={actions}>
      {lesson.usually ? (
        <>
          <p class="lesson-aside">{TEXTS.usually} <q>{lesson.usually}</q></p>
          <ExplainedTitle text={`${TEXTS.precisely} ${lesson.precisely}`} />
        </>
      ) : <h2>{TEXTS.finished}</h2>}
    </Panel>
  );
}

export function StepPanel(props: StepProps): JSX.Element {
  const step = props.progress.steps[props.progress.at];
  if (step.kind === 'intro') return <Intro {...props} />;
  if (step.kind === 'end') return <End {...props} />;
  return step.kind === 'ask' ? <Ask {...props} step={step} /> : <Reveal {...props} step={step} />;
}
