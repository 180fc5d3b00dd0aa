// What the curtain says at each step of a lesson before its end.
import type { ComponentChildren, JSX } from 'preact';
import { Panel } from '../stage/panel.tsx';
import { AnswerControls } from './answer_controls.tsx';
import { DesignPanel } from './design_panel.tsx';
import { isSameAnswer } from './judged.ts';
import type { Moves, Progress } from './progress.ts';
import { splitSettings } from './settings_line.ts';
import { type QuestionStep, questionsOf } from './steps.ts';
import { Explained, ExplainedTitle } from './terms.tsx';
import { answerText, useTexts } from './texts.ts';

interface StepProps {
  progress: Progress;
  moves: Moves;
  problem: string;
  /** A button that leads on, if the footer has none. */
  onward?: ComponentChildren;
}

function Intro({ progress: { lesson, steps, at }, problem, onward }: StepProps): JSX.Element {
  const texts = useTexts();
  const isFirst = steps[at].part === 0;
  const tag = isFirst ? <>{texts.situation} <small>{lesson.notice}</small></> : texts.change;
  return (
    <Panel tag={tag} actions={onward}>
      {isFirst ? <p class="lesson-story"><Explained text={lesson.story} /></p>
        : <ExplainedTitle text={lesson.switch_ask} />}
      {problem && <p role="alert">{problem}</p>}
    </Panel>
  );
}

function Ask({ progress, moves, problem, step: { question } }: StepProps & { step: QuestionStep }): JSX.Element {
  const questions = questionsOf(progress.lesson);
  const tag = useTexts().predict(questions.indexOf(question) + 1, questions.length);
  if (question.kind === 'design') return <DesignPanel {...{ tag, question, progress, moves, problem }} />;
  const given = progress.judged[question.id]?.last.answer;
  return (
    <Panel tag={tag} actions={<AnswerControls {...{ question, given }} onAnswer={moves.answer} />}>
      <ExplainedTitle text={question.ask} />
      {problem && <p role="alert">{problem}</p>}
    </Panel>
  );
}

function Reveal({ progress, moves, problem, onward, step }: StepProps & { step: QuestionStep }): JSX.Element | null {
  const texts = useTexts();
  const { first, last } = progress.judged[step.question.id] ?? {};
  if (!first || !last) return null;
  const { verdict } = last;
  const { right, said, truth, because, finding, headline, kafka4, steps = [] } = verdict;
  const isTold = steps.some((one) => one.is_proof && one.headline) || finding.startsWith(headline);
  const labelled = (label: string, answer: string) => <span>{label}: <q>{answerText(texts, answer)}</q></span>;
  const designTag = right ? texts.designWorks : texts.designFails;
  const tag = truth === undefined ? designTag : (
    <>
      {right ? texts.right : texts.wrong} {labelled(texts.yourAnswer, said)}
      {!right && <> · {labelled(texts.runAnswer, truth || texts.noAnswerFits)}</>}
    </>
  );
  const retry = truth === undefined && !right && (
    <button class="btn" onClick={() => { moves.goTo(progress.at - 1); }}>{texts.tryAgain}</button>
  );
  return (
    <Panel tag={tag} tone={right ? 'good' : 'bad'} actions={(retry || onward) && <>{onward}{retry}</>}>
      {step.round.questions.length > 1 && <p class="lesson-aside">{splitSettings(step.question.ask).words}</p>}
      <ExplainedTitle text={because || finding} />
      {because && !isTold && <p class="lesson-aside">{finding}</p>}
      {kafka4 && <p class="lesson-aside"><b>{texts.kafka4}</b> <Explained text={kafka4} /></p>}
      {!isSameAnswer(first.answer, last.answer) && (
        <p class="lesson-aside">{labelled(texts.firstCounts, first.verdict.said)} {first.verdict.right ? '✔' : '✖'}</p>
      )}
      {problem && <p role="alert">{problem}</p>}
    </Panel>
  );
}

export function StepPanel(props: StepProps): JSX.Element {
  const step = props.progress.steps[props.progress.at];
  if (!('question' in step)) return <Intro {...props} />;
  return step.kind === 'ask' ? <Ask {...props} step={step} /> : <Reveal {...props} step={step} />;
}
