// One lesson on the stage. The curtain asks, and the cursor cannot pass the curtain until the learner has answered.
import { parse } from 'jsonc-parser';
import type { JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import './lesson_view.css';
import type { Target } from '../data.ts';
import type { Engine } from '../engine/client.ts';
import type { Embedded, Json } from '../engine/requests.ts';
import { type Direction, LAYERS } from '../picture/layers.ts';
import { addressOf } from '../playground/address.ts';
import { explainWith } from '../playground/explain.ts';
import { FaultMenu } from '../playground/fault_menu.tsx';
import { timeAfter, timeText } from '../playground/scenario_text.ts';
import { HOME, Unrunnable } from '../playground/unrunnable.tsx';
import { cursorAt } from '../stage/cursor.ts';
import { Header } from '../stage/header.tsx';
import { useDocumentTitle } from '../stage/hooks.ts';
import { LanguageContext } from '../stage/language.ts';
import { integerIn, membersText, useAddress } from '../stage/place.ts';
import type { WhyOfLesson } from '../stage/plain_why.tsx';
import { Stage, type StageProps } from '../stage/stage.tsx';
import { modeText } from '../stage/words.ts';
import { beatsOfIntro, findingAtProof } from './beats.ts';
import { CalmFooter } from './calm_footer.tsx';
import { contentsOf, type Entry, lessonAddress, titleOf } from './contents.ts';
import { Ending } from './ending.tsx';
import { textsIn } from './korean.ts';
import { chosenLanguage, useDocumentLanguage } from './language.ts';
import { LanguageLinks } from './language_links.tsx';
import { NewTerms } from './new_terms.tsx';
import { designOf, type LessonPlace, limitOf, type Moves, type Progress, useProgress, verdictAt } from './progress.ts';
import { SaveSheet } from './save_sheet.tsx';
import { SituationSheet } from './situation_sheet.tsx';
import { StepPanel } from './step_panel.tsx';
import { Explained, WithGlossary } from './terms.tsx';
import { TextsContext, useTexts } from './texts.ts';
import { knownAfter, patternOf, termsIn } from './vocabulary.ts';

interface Opened {
  engine: Engine;
  embedded: Embedded;
  contents: Entry[];
  entry: Entry;
  address: URLSearchParams;
  /** The start of the address. */
  source: string;
}

function canAddFault(progress: Progress): boolean {
  const step = progress.steps[progress.at];
  if (step.kind !== 'ask' || step.question.kind !== 'design') return false;
  return !step.question.budget || designOf(progress).length < step.question.budget;
}

interface Running extends Opened {
  progress: Progress;
  moves: Moves;
  problem: string;
}

/** The story's sentences are English and use any term, so the course and a translation tell their own steps. */
function whyOf({ file, lesson, steps, at, judged, beats, beat, ran: { run } }: Progress): WhyOfLesson {
  const step = steps[at];
  const verdict = step.kind === 'reveal' ? verdictAt({ judged }, step.question.id) : undefined;
  const proof = beats.findIndex(({ isProof }) => isProof);
  // The steps of the situation have the fault that began it all.
  const situation = 'question' in step ? beatsOfIntro(run, lesson.parts[step.part]).slice(1) : [];
  const told = [...situation, ...beats.slice(0, Math.max(beat, proof) + 1)].filter(({ introduces }) => !introduces)
    .map(({ moment, headline }) => ({ moment, text: headline }));
  const own = (file.isTopic || lesson.language !== 'en') && told.every(({ text }) => text) ? { told } : {};
  if (!verdict) return { ...own, hidesRules: true };
  return { ...own, moment: beats[proof].moment, reason: verdict.reason, finding: findingAtProof(run, verdict) };
}

/** A headline belongs to its moment. The whole stage has every layer, and follows the story's own subjects. */
function directionOf({ beats, beat, cursor }: Progress, isCalm: boolean): Direction {
  const here = [beats[beat], ...beats].find(({ moment }) => moment === cursor.moment);
  const direction = here ?? { ...beats[beat], headline: '', subjects: [], partition: undefined };
  return isCalm ? direction : { ...direction, layers: LAYERS };
}

type Slots = Pick<StageProps, 'home' | 'heading' | 'pinned' | 'tools' | 'side'>;

function LessonStage(props: Running & { slots: Slots; isCalm: boolean; withheld?: RegExp }): JSX.Element {
  const { engine, embedded, entry, progress, moves, problem, slots, isCalm, withheld } = props;
  const { steps, at, text, ran: { run: data }, cursor } = progress;
  const texts = useTexts();
  const [menu, setMenu] = useState<{ target: Target; place: DOMRect }>();
  const onward = !isCalm && <button class="btn go" onClick={() => moves.goTo(at + 1)}>{texts.proceed}</button>;
  const panel = <StepPanel key={at} {...{ progress, moves, problem, onward }} />;
  const asked = steps.slice(at).find((one) => 'question' in one);
  // On the whole stage, "Why?" is about the answer only while the cursor is on one of its steps.
  const isAway = steps[at].kind === 'reveal' && progress.beats.every(({ moment }) => moment !== cursor.moment);
  return (
    <>
      <Stage {...slots} {...{ data, cursor, panel }} lifted={steps[at].kind === 'reveal'} onCursor={moves.setCursor}
        screen={2 * at + Number(isCalm)} lanes={isCalm ? false : undefined}
        direction={{ ...directionOf(progress, isCalm), isCourse: entry.isTopic, withheld }}
        headlineAs={(headline) => <Explained text={headline} />}
        calmFooter={isCalm ? <CalmFooter {...{ progress, moves }}>{panel}</CalmFooter> : undefined}
        why={isCalm || !isAway ? whyOf(progress) : undefined} explain={explainWith(engine, text)}
        limit={limitOf(progress)} picture={asked?.question.picture} language={progress.lesson.language} prefersRecords
        onPick={canAddFault(progress) ? (target, place) => { setMenu({ target, place }); } : undefined}
        picked={menu?.target} isHeld={menu !== undefined} />
      {menu && (
        <FaultMenu kinds={embedded.catalogue.faults} data={data} row={cursor.row} {...menu}
          onClose={() => { setMenu(undefined); }} onFault={(members) => {
            moves.design([...designOf(progress), { at: timeText(timeAfter(data, cursor.moment)), ...members }]);
          }} />
      )}
    </>
  );
}

/** The button that was pressed may be gone, so the new text takes the focus. A screen reader then reads that text. */
function useFocusOnText(at: string): void {
  const openedAt = useRef<string | undefined>(at);
  useLayoutEffect(() => {
    if (openedAt.current === at) return;
    openedAt.current = undefined;
    document.querySelector<HTMLElement>('.panel-text')?.focus({ preventScroll: true });
  }, [at]);
}

function LessonScreen(props: Running): JSX.Element {
  const { engine, embedded, contents, entry, address, source, progress, moves } = props;
  const { lesson, steps, at, text, beats, beat, ran: { run: data }, cursor } = progress;
  const texts = useTexts();
  const [isCalm, setCalm] = useState(!address.has('more'));
  const [sheet, setSheet] = useState<'situation' | 'save'>();
  const close = () => setSheet(undefined);
  const isEnd = steps[at].kind === 'end';
  const introduces = isCalm && !isEnd ? beats[beat].introduces : undefined;
  const glossary = embedded.catalogue.terms;
  const known = isCalm ? knownAfter(contents, entry, steps.slice(0, at + 1)) : undefined;
  const isKnown = (id: string) => known?.includes(id) ?? true;
  const terms = termsIn(lesson.language, glossary, lesson.terms).filter(({ id }) => isKnown(id));
  const termOf = (id: string) => [...terms, ...termsIn('en', glossary)].find((one) => one.id === id) ?? [];
  const withheld = useMemo(() => known && patternOf(glossary.filter(({ name }) => !isKnown(name))), [known?.length]);
  const design = steps[at].kind === 'ask' ? designOf(progress) : [];
  const here = source + membersText({ at, beat, more: !isCalm, design: design.length > 0 && JSON.stringify(design) });
  useAddress(here);
  useFocusOnText(`${at} ${Boolean(introduces)}`);
  useDocumentLanguage(lesson.language);
  const leave = async () => {
    location.hash = await addressOf(text, data.moments[cursor.moment].t);
  };
  const toggleCalm = () => {
    close();
    setCalm(!isCalm);
    moves.setCursor(cursorAt(data, beats[beat].moment));
  };
  const tools = isCalm ? undefined : (
    <>
      {!isEnd && (
        <button class="quiet" aria-pressed={sheet === 'situation'}
          onClick={() => setSheet(sheet ? undefined : 'situation')}>{texts.situation}</button>
      )}
      {at > 1 && <button class="quiet" onClick={() => moves.goTo(0)}>{texts.restart}</button>}
      <button class="quiet" onClick={() => void leave()}>{texts.leave}</button>
      <a class="quiet lesson-link" href={HOME}>{texts.allLessons}</a>
      <LanguageLinks entries={[entry]} current={lesson.language} address={here} />
    </>
  );
  const label = entry.number ? texts.lesson(entry.number) : texts.ownLesson;
  const parts = isEnd ? lesson.parts : [lesson.parts[steps[at].part]];
  const versions = new Set(parts.map(({ kafka }) => kafka));
  const modes = [...new Set(parts.map(({ mode }) => modeText(mode)))].filter(isKnown).join(' / ');
  const release = <small class="lesson-release">Kafka {[...versions].join(' / ')}{modes && ` · ${modes}`}</small>;
  const header = {
    home: HOME, tools, heading: <><span class="lesson-label">{label}</span> {lesson.title} {release}</>,
    pinned: <button class="quiet lesson-more" aria-pressed={!isCalm} onClick={toggleCalm}>{texts.more}</button>,
  };
  const side = sheet === 'situation' && <SituationSheet progress={progress} onClose={close} />;
  return (
    <LanguageContext.Provider value={isCalm ? lesson.language : 'en'}>
      <WithGlossary terms={terms}>
        {isEnd ? (
          <Ending {...{ engine, entry, progress, isKnown }} next={contents.at(contents.indexOf(entry) + 1)}
            header={<Header {...header} />} isDetailed={!isCalm} onBack={() => moves.turn(-1)}
            onSave={() => setSheet('save')} />
        ) : introduces ? (
          <NewTerms {...{ progress, moves }} header={<Header {...header} />} terms={introduces.flatMap(termOf)} />
        ) : (
          <LessonStage {...props} {...{ isCalm, withheld }} slots={{ ...header, side }} />
        )}
        {sheet === 'save' && <SaveSheet engine={engine} lessons={contents} onClose={close} />}
      </WithGlossary>
    </LanguageContext.Provider>
  );
}

function Notice({ text }: { text: string }): JSX.Element {
  return (
    <Unrunnable title={text}>
      <div class="popup-actions"><a class="btn" href={HOME}>{textsIn(chosenLanguage()).allLessons}</a></div>
    </Unrunnable>
  );
}

function designIn(address: URLSearchParams): Json[] | undefined {
  const design: unknown = parse(address.get('design') ?? '');
  return Array.isArray(design) ? design as Json[] : undefined;
}

/** "question" opens the first question, whatever the learner has answered before. */
function placeIn(address: URLSearchParams): LessonPlace {
  const at = integerIn(address, 'at') ?? (address.has('question') ? 1 : undefined);
  return { at, beat: integerIn(address, 'beat'), design: designIn(address) };
}

function OpenedLesson(opened: Opened): JSX.Element {
  const { progress, moves, problem } = useProgress(opened.engine, opened.entry, placeIn(opened.address));
  const texts = textsIn(progress?.lesson.language ?? chosenLanguage());
  useDocumentTitle(`${titleOf(opened.entry)} · ${texts.product}`);
  if (!progress) return problem ? <Notice text={problem} /> : <Unrunnable title={texts.loading} />;
  return (
    <TextsContext.Provider value={texts}>
      <LessonScreen {...opened} {...{ progress, moves, problem }} />
    </TextsContext.Provider>
  );
}

interface LessonViewProps extends Pick<Opened, 'engine' | 'embedded' | 'address'> {
  /** The name of the lesson's file, or the id with which that name begins. */
  name: string;
  /** The start of the address, if the lesson has come in a link. */
  source?: string;
}

export function LessonView({ name, source, ...props }: LessonViewProps): JSX.Element {
  const contents = contentsOf(props.embedded);
  const entry = contents.find((one) => one.name === name || parseInt(one.name, 10) === Number(name));
  if (!entry) return <Notice text={textsIn(chosenLanguage()).noSuchLesson} />;
  return <OpenedLesson {...props} {...{ contents, entry }} source={source ?? lessonAddress(entry)} />;
}
