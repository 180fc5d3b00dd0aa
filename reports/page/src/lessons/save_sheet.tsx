import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Engine } from '../engine/client.ts';
import type { EmbeddedScenario } from '../engine/requests.ts';
import { saveFile } from '../playground/share.tsx';
import { Popup } from '../stage/popup.tsx';
import { answerOf, type Progress } from './progress.ts';
import { TEXTS } from './texts.ts';

interface SaveSheetProps {
  engine: Engine;
  file: EmbeddedScenario;
  progress: Progress;
  onClose: () => void;
}

/** Asks for a name and a closing sentence, and saves the sheet that the engine writes. */
export function SaveSheet({ engine, file, progress: { first, last }, onClose }: SaveSheetProps): JSX.Element {
  const [learner, setLearner] = useState('');
  const [sentence, setSentence] = useState('');
  const [problem, setProblem] = useState('');
  const save = async () => {
    const request = { name: file.name, text: file.text, learner, sentence, first, last };
    const saved = answerOf(await engine.ask('sheet', request));
    saveFile(saved.file, saved.sheet);
    onClose();
  };
  const submit = (event: Event) => {
    event.preventDefault();
    save().catch((error: unknown) => { setProblem((error as Error).message); });
  };
  return (
    <Popup label={TEXTS.saveSheet} onClose={onClose}>
      <form class="lesson-save" onSubmit={submit}>
        <h2>{TEXTS.saveSheet}</h2>
        <p>{TEXTS.sheetAbout}</p>
        <label>
          {TEXTS.yourName}
          <input maxLength={200} value={learner} onInput={(event) => { setLearner(event.currentTarget.value); }} />
        </label>
        <label>
          {TEXTS.yourSentence}
          <textarea rows={3} maxLength={2000} value={sentence}
            onInput={(event) => { setSentence(event.currentTarget.value); }} />
        </label>
        {problem && <p role="alert">{problem}</p>}
        <div class="popup-actions">
          <button class="btn go">{TEXTS.save}</button>
          <button class="btn" type="button" onClick={onClose}>{TEXTS.close}</button>
        </div>
      </form>
    </Popup>
  );
}
