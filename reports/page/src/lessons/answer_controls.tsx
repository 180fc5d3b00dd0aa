// The controls with which a learner answers a question.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Json } from '../engine/requests.ts';
import type { Question } from './requests.ts';
import { answerText, useTexts } from './texts.ts';

interface AnswerProps {
  question: Question;
  onAnswer: (answer: Json) => void;
}

function SomeOf({ question, onAnswer }: AnswerProps): JSX.Element {
  const texts = useTexts();
  const [chosen, setChosen] = useState<string[]>([]);
  const toggle = (name: string) => {
    setChosen(question.options.filter((one) => chosen.includes(one) !== (one === name)));
  };
  return (
    <>
      {question.options.map((name) => (
        <label key={name} class="btn second lesson-member">
          <input type="checkbox" checked={chosen.includes(name)} onChange={() => { toggle(name); }} />{name}
        </label>
      ))}
      <button class="btn" onClick={() => { onAnswer(chosen); }}>{texts.answer}</button>
    </>
  );
}

function Typed({ question, onAnswer }: AnswerProps): JSX.Element {
  const texts = useTexts();
  const [typed, setTyped] = useState('');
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

export function AnswerControls({ question, onAnswer }: AnswerProps): JSX.Element {
  const texts = useTexts();
  if (question.kind === 'some_of') return <SomeOf question={question} onAnswer={onAnswer} />;
  if (question.kind !== 'one_of') return <Typed question={question} onAnswer={onAnswer} />;
  return (
    <>
      {question.options.map((option, at) => (
        <button key={option} class="btn lesson-option" onClick={() => { onAnswer(option); }}>
          {answerText(texts, question.labels[at])}
        </button>
      ))}
    </>
  );
}
