// The controls with which a learner answers a question.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Json } from '../engine/requests.ts';
import type { Question } from './requests.ts';
import { answerText, useTexts } from './texts.ts';

interface AnswerProps {
  question: Question;
  /** The learner's last answer to this question. */
  given?: Json;
  onAnswer: (answer: Json) => void;
}

/** An empty answer needs its own box, so that a tap on "Answer" alone records nothing. */
function SomeOf({ question, given, onAnswer }: AnswerProps): JSX.Element {
  const texts = useTexts();
  const [chosen, setChosen] = useState(Array.isArray(given) ? given : undefined);
  const toggle = (name: string) => {
    const names = question.options.filter((one) => (chosen ?? []).includes(one) !== (one === name));
    setChosen(names.length > 0 ? names : undefined);
  };
  const box = (label: string, isChecked: boolean, onChange: () => void) => (
    <label key={label} class="btn second lesson-member">
      <input type="checkbox" checked={isChecked} onChange={onChange} />{label}
    </label>
  );
  return (
    <>
      {question.options.map((name) => box(name, Boolean(chosen?.includes(name)), () => toggle(name)))}
      {box(texts.none, chosen?.length === 0, () => setChosen(chosen?.length === 0 ? undefined : []))}
      <button class="btn" disabled={!chosen} onClick={() => chosen && onAnswer(chosen)}>{texts.answer}</button>
    </>
  );
}

function Typed({ question, given, onAnswer }: AnswerProps): JSX.Element {
  const texts = useTexts();
  const [typed, setTyped] = useState(typeof given === 'string' || typeof given === 'number' ? String(given) : '');
  const isNumber = question.kind === 'number';
  const submit = (event: Event) => {
    event.preventDefault();
    onAnswer(isNumber ? Number(typed) : typed);
  };
  const field = {
    required: true, 'aria-label': texts.yourAnswer, placeholder: texts.yourAnswer, value: typed,
    onInput: (event: { currentTarget: HTMLInputElement }) => { setTyped(event.currentTarget.value); },
  };
  return (
    <form class="lesson-typed" onSubmit={submit}>
      {isNumber ? <input type="number" min={0} {...field} /> : <input {...field} />}
      <button class="btn">{texts.answer}</button>
    </form>
  );
}

export function AnswerControls(props: AnswerProps): JSX.Element {
  const { question, given, onAnswer } = props;
  const texts = useTexts();
  if (question.kind === 'some_of') return <SomeOf {...props} />;
  if (question.kind !== 'one_of') return <Typed {...props} />;
  return (
    <>
      {question.options.map((option, at) => (
        <button key={option} class="btn lesson-option" aria-current={option === given}
          onClick={() => { onAnswer(option); }}>
          {answerText(texts, question.labels[at])}
        </button>
      ))}
    </>
  );
}
