// A question that asks for an outage. The learner injects faults in the picture, or chooses a prepared outage.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Json } from '../engine/requests.ts';
import { Panel } from '../stage/panel.tsx';
import { Item, Popup } from '../stage/popup.tsx';
import { clockText } from '../stage/words.ts';
import { designOf, type Moves, type Progress } from './progress.ts';
import type { Question } from './requests.ts';
import { ExplainedTitle } from './terms.tsx';
import { useTexts } from './texts.ts';

interface DesignProps {
  tag: string;
  question: Question;
  progress: Progress;
  moves: Moves;
  problem: string;
}

export function DesignPanel({ tag, question, progress, moves, problem }: DesignProps): JSX.Element {
  const texts = useTexts();
  const [design, { ran }] = [designOf(progress), progress];
  const remove = (index: number) => {
    document.querySelector<HTMLElement>('.panel-text')?.focus(); // the button is about to go
    moves.design(design.filter((_, one) => one !== index));
  };
  const [isChoosing, setChoosing] = useState(false);
  const actions = (
    <>
      <button class="btn" disabled={design.length === 0} onClick={() => { moves.answer(design); }}>
        {texts.check}
      </button>
      <button class="btn second" onClick={() => { setChoosing(true); }}>{texts.choose}</button>
      {isChoosing && (
        <Popup label={texts.chooseDesign} onClose={() => { setChoosing(false); }}>
          {question.designs?.map(({ label, json }) => (
            <Item key={label} title={label} onClick={() => {
              setChoosing(false);
              moves.design(JSON.parse(json) as Json[]);
            }} />
          ))}
        </Popup>
      )}
    </>
  );
  return (
    <Panel tag={tag} actions={actions}>
      <ExplainedTitle text={question.ask} />
      {design.length === 0 && <p>{texts.designHint}</p>}
      {design.length > 0 && ran.faults.filter(({ index }) => index >= 0).map(({ index, text, at }) => (
        <p key={index} class="lesson-fault">
          {at === undefined ? text : texts.faultAt(text, clockText(at))}
          <button aria-label={texts.remove(text)} onClick={() => remove(index)}>×</button>
        </p>
      ))}
      {problem && <p role="alert">{problem}</p>}
    </Panel>
  );
}
