import type { ComponentChildren, JSX } from 'preact';
import { useRef } from 'preact/hooks';
import type { Problem } from '../engine/requests.ts';
import type { Draft } from './draft.ts';
import { problemText } from './explain.ts';

/** Longer texts get no line numbers and no marks, because each line is an element. */
const MARKED_LINES = 3000;

/** Splits a line around a problem. The loader counts columns in code points. */
function partsOf(line: string, { column, width }: Problem): [string, string, string] {
  const letters = Array.from(line);
  const [from, to] = [column - 1, column - 1 + Math.max(1, width)];
  return [letters.slice(0, from).join(''), letters.slice(from, to).join(''), letters.slice(to).join('')];
}

/** A copy of the text behind the text area. The copy has the line numbers and the marks, and sets the height. */
function Backdrop({ lines, problems }: { lines: string[]; problems: Problem[] }): JSX.Element {
  if (lines.length > MARKED_LINES) return <div class="editor-backdrop" aria-hidden="true" />;
  return (
    <div class="editor-backdrop" aria-hidden="true">
      {lines.map((line, at) => {
        const problem = problems.find((one) => one.line === at + 1);
        if (!problem) return <div key={at}>{line}</div>;
        const [before, wrong, after] = partsOf(line, problem);
        return <div key={at} class="wrong">{before}<mark>{wrong || ' '}</mark>{after}</div>;
      })}
    </div>
  );
}

interface EditorProps {
  draft: Draft;
  /** The warnings about the draft, if the draft has run. */
  warnings: Problem[];
  /** Buttons for a refused draft. */
  actions?: ComponentChildren;
}

export function Editor({ draft: { text, errors, type }, warnings, actions }: EditorProps): JSX.Element {
  const area = useRef<HTMLTextAreaElement>(null);
  const problems = errors.length === 0 ? warnings : errors;
  const lines = text.split(/\r?\n/);
  const select = (problem: Problem) => {
    const [before, wrong] = partsOf(lines[problem.line - 1] ?? '', problem);
    const from = lines.slice(0, problem.line - 1).reduce((sum, line) => sum + line.length + 1, before.length);
    area.current?.setSelectionRange(from, from + wrong.length);
    area.current?.focus({ preventScroll: true });
    area.current?.parentElement?.querySelector(`.editor-backdrop > :nth-child(${problem.line})`)
      ?.scrollIntoView({ block: 'center' });
  };
  return (
    <>
      <div class="editor">
        <div>
          <Backdrop lines={lines} problems={problems} />
          <textarea ref={area} aria-label="Text of the scenario" aria-invalid={errors.length > 0} spellcheck={false}
            autocapitalize="off" value={text} onInput={(event) => type(event.currentTarget.value)} />
        </div>
      </div>
      <div class={errors.length > 0 ? 'problems errors' : 'problems'} role="status" tabIndex={0}>
        {problems.length === 0 && <p>The scenario runs again when you stop typing.</p>}
        {problems.map((problem, at) => (
          <p key={at}>
            <b>{errors.length > 0 ? 'Error' : 'Warning'}</b>
            {problem.line > 0 && <> in <button onClick={() => select(problem)}>line {problem.line}</button></>}
            : {problemText(problem)}
          </p>
        ))}
      </div>
      {errors.length > 0 && actions && <div class="draft-actions">{actions}</div>}
    </>
  );
}
