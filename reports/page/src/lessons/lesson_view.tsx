// One lesson on the stage. The curtain asks, and the cursor cannot pass the curtain until the learner has answered.
import type { JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import './lesson_view.css';
import { ComparisonPage } from '../charts/comparison.tsx';
import type { Target } from '../data.ts';
import type { Engine } from '../engine/client.ts';
import type { Embedded } from '../engine/requests.ts';
import { addressOf } from '../playground/address.ts';
import { explainWith } from '../playground/explain.ts';
import { FaultMenu } from '../playground/fault_menu.tsx';
import { timeAfter, timeText } from '../playground/scenario_text.ts';
import { HOME, Unrunnable } from '../playground/unrunnable.tsx';
import { Header } from '../stage/header.tsx';
import { useDocumentTitle } from '../stage/hooks.ts';
import { Stage } from '../stage/stage.tsx';
import { tourOf, whyOf } from './consequence.ts';
import { contentsOf, type Entry, labelOf } from './contents.ts';
import { limitOf, type Moves, type Progress, useProgress } from './progress.ts';
import { SaveSheet } from './save_sheet.tsx';
import { SituationSheet } from './situation_sheet.tsx';
import { StepPanel } from './step_panel.tsx';
import { WithGlossary } from './terms.tsx';
import { TEXTS } from './texts.ts';

interface Opened {
  engine: Engine;
  embedded: Embedded;
  entry: Entry;
  next?: Entry;
}

function canAddFault({ steps, at, design }: Progress): boolean {
  const step = steps[at];
  if (step.kind !== 'ask' || step.question.kind !== 'design') return false;
  return !step.question.budget || design.length < step.question.budget;
}

function LessonStage(props: Opened & { progress: Progress; moves: Moves; problem: string }): JSX.Element {
  const { engine, embedded, entry, next, progress, moves, problem } = props;
  const { lesson, steps, at, text, ran: { run: data }, cursor } = progress;
  const [isSituationShown, showSituation] = useState(false);
  const [isSaving, setSaving] = useState(false);
  const [menu, setMenu] = useState<{ target: Target; place: DOMRect }>();
  // The button that was pressed is gone, so the new text takes the focus. A screen reader then reads that text.
  const openedAt = useRef<number | undefined>(at);
  useLayoutEffect(() => {
    if (openedAt.current === at) return;
    openedAt.current = undefined;
    document.querySelector<HTMLElement>('.panel-text')?.focus({ preventScroll: true });
  }, [at]);
  const leave = async () => {
    location.hash = await addressOf(text, data.moments[cursor.moment].t);
  };
  const [isAlone, setAlone] = useState(false);
  const { comparison } = progress;
  const tools = (
    <>
      {comparison ? (
        <button class="quiet" aria-pressed={!isAlone} onClick={() => setAlone(!isAlone)}>{TEXTS.bothRuns}</button>
      ) : (
        <button class="quiet" aria-pressed={isSituationShown} onClick={() => { showSituation(!isSituationShown); }}>
          {TEXTS.situation}
        </button>
      )}
      {at > 1 && <button class="quiet" onClick={() => moves.goTo(0)}>{TEXTS.restart}</button>}
      <button class="quiet" onClick={() => void leave()}>{TEXTS.leave}</button>
      <a class="quiet lesson-link" href={HOME}>{TEXTS.allLessons}</a>
    </>
  );
  const header = { home: HOME, tools, heading: <><span class="lesson-label">{labelOf(entry)}</span> {lesson.title}</> };
  const panel = <StepPanel key={at} {...{ progress, moves, problem, next }} onSave={() => { setSaving(true); }} />;
  const tour = useMemo(() => tourOf(progress), [at, data]);
  const step = steps[at];
  const lifted = step.kind === 'reveal' || step.kind === 'end';
  const why = !lifted || (tour.from <= cursor.moment && cursor.moment <= tour.to) ? whyOf(progress) : {};
  const asked = steps.slice(Math.min(at, steps.length - 2)).find((one) => 'question' in one);
  return (
    <WithGlossary terms={lesson.terms}>
      {comparison && !isAlone ? (
        <ComparisonPage {...{ comparison, panel }} header={<Header {...header} />} onLeave={() => setAlone(true)} />
      ) : (
        <Stage {...header} {...{ data, cursor, lifted, panel, tour, why }} onCursor={moves.setCursor}
          limit={limitOf(progress)} explain={explainWith(engine, text)} picture={asked?.question.picture} prefersRecords
          side={isSituationShown && <SituationSheet progress={progress} onClose={() => { showSituation(false); }} />}
          onPick={canAddFault(progress) ? (target, place) => { setMenu({ target, place }); } : undefined}
          picked={menu?.target} isHeld={menu !== undefined} />
      )}
      {menu && (
        <FaultMenu kinds={embedded.catalogue.faults} data={data} row={cursor.row} {...menu}
          onClose={() => { setMenu(undefined); }} onFault={(members) => {
            moves.design([...progress.design, { at: timeText(timeAfter(data, cursor.moment)), ...members }]);
          }} />
      )}
      {isSaving && <SaveSheet engine={engine} lessons={contentsOf(embedded)} onClose={() => { setSaving(false); }} />}
    </WithGlossary>
  );
}

function Notice({ text }: { text: string }): JSX.Element {
  return (
    <Unrunnable title={text}>
      <div class="popup-actions"><a class="btn" href={HOME}>{TEXTS.allLessons}</a></div>
    </Unrunnable>
  );
}

function OpenedLesson({ atQuestion, ...opened }: Opened & { atQuestion: boolean }): JSX.Element {
  const { progress, moves, problem } = useProgress(opened.engine, opened.entry, atQuestion ? 1 : 0);
  useDocumentTitle(`${opened.entry.title} · ${TEXTS.product}`);
  if (progress) return <LessonStage {...opened} progress={progress} moves={moves} problem={problem} />;
  return problem ? <Notice text={problem} /> : <Unrunnable title={TEXTS.loading} />;
}

interface LessonViewProps {
  engine: Engine;
  embedded: Embedded;
  /** The name of the lesson's file, or the number with which that name begins. */
  name: string;
  atQuestion: boolean;
}

export function LessonView({ engine, embedded, name, atQuestion }: LessonViewProps): JSX.Element {
  const contents = contentsOf(embedded);
  const at = contents.findIndex((entry) => entry.name === name || parseInt(entry.name, 10) === Number(name));
  if (at < 0) return <Notice text={TEXTS.noSuchLesson} />;
  return <OpenedLesson {...{ engine, embedded, atQuestion }} entry={contents[at]} next={contents.at(at + 1)} />;
}
