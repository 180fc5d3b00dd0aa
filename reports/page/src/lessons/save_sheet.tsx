import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Engine } from '../engine/client.ts';
import type { EmbeddedScenario } from '../engine/requests.ts';
import { saveFile } from '../playground/share.tsx';
import { Popup } from '../stage/popup.tsx';
import { answerOf } from './progress.ts';
import { savedOf } from './saved.ts';
import { useTexts } from './texts.ts';

interface SaveSheetProps {
  engine: Engine;
  lessons: EmbeddedScenario[];
  onClose: () => void;
}

/** Asks for a name and a closing sentence, and saves the answers to all lessons in one file. */
export function SaveSheet({ engine, lessons, onClose }: SaveSheetProps): JSX.Element {
  const texts = useTexts();
  const [learner, setLearner] = useState('');
  const [sentence, setSentence] = useState('');
  const [problem, setProblem] = useState('');
  const save = async () => {
    const all = [];
    for (const file of lessons) {
      const [{ name, text }, answers] = [file, savedOf(file)];
      if (answers) all.push(answerOf(await engine.ask('sheet', { name, text, ...answers, learner, sentence })));
    }
    if (all.length === 0) throw new Error(texts.nothingToSave);
    if (all.length === 1) saveFile(all[0].file, all[0].sheet);
    else saveFile('lab-course.json', `{"sheets": [\n${all.map(({ sheet }) => sheet.trim()).join(',\n')}\n]}\n`);
    onClose();
  };
  const submit = (event: Event) => {
    event.preventDefault();
    save().catch((error: unknown) => { setProblem((error as Error).message); });
  };
  return (
    <Popup label={texts.saveSheet} onClose={onClose}>
      <form class="lesson-save" onSubmit={submit}>
        <h2>{texts.saveSheet}</h2>
        <p>{texts.sheetAbout}</p>
        <label>
          {texts.yourName}
          <input maxLength={200} value={learner} onInput={(event) => { setLearner(event.currentTarget.value); }} />
        </label>
        <label>
          {texts.yourSentence}
          <textarea rows={3} maxLength={2000} value={sentence}
            onInput={(event) => { setSentence(event.currentTarget.value); }} />
        </label>
        {problem && <p role="alert">{problem}</p>}
        <div class="popup-actions">
          <button class="btn go">{texts.save}</button>
          <button class="btn" type="button" onClick={onClose}>{texts.close}</button>
        </div>
      </form>
    </Popup>
  );
}
