// The playground: a run that the user changes by clicking, or by editing its text.
import type { JSX } from 'preact';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import './playground.css';
import type { Engine } from '../engine/client.ts';
import type { Edit, Embedded, PlannedFault } from '../engine/requests.ts';
import { chosenLanguage, useDocumentLanguage } from '../lessons/language.ts';
import type { Direction } from '../picture/layers.ts';
import { pictureLanguage } from '../picture/wording.ts';
import type { FaultEditor } from '../stage/band.tsx';
import { useDocumentTitle, useIsNarrow } from '../stage/hooks.ts';
import { LanguageContext, useSay } from '../stage/language.ts';
import { useAddress } from '../stage/place.ts';
import { Sheet } from '../stage/sheet.tsx';
import { isRevealed, Stage } from '../stage/stage.tsx';
import { asksForPrediction, movingFault, playingWorstRun, removingFault, restarting, typing } from './changes.ts';
import { type Dialog, Dialogs } from './dialogs.tsx';
import { type Draft, useDraft } from './draft.ts';
import { Editor } from './editor.tsx';
import { type Change, type Experiment, type Shown, useExperiment } from './experiment.ts';
import { explainWith } from './explain.ts';
import { rememberedWith, useCode, useKeptPlace } from './kept_place.ts';
import { Chips, summaryOf } from './menus.tsx';
import { type Outlook, outlookIn, placeText, stepIn } from './place.ts';
import { saveFile } from './share.tsx';
import { Steppers, WriteButton } from './steppers.tsx';
import { DraftNotice, History, Toast, useHistoryKeys } from './tools.tsx';
import { TurnPanel } from './turn_panel.tsx';
import { TwoRuns, type Variant, variantsOf } from './two_runs.tsx';
import { FreshStart, HOME, Unrunnable } from './unrunnable.tsx';
import { useFindings, variantOf, WhatHelps } from './what_helps.tsx';

/** Epochs, fetches, watches and high watermarks wait behind "More". */
const CALM_PICTURE: Direction = { headline: '', subjects: [], layers: ['sessions', 'isr'] };

interface PlaygroundProps {
  engine: Engine;
  embedded: Embedded;
  /** The name of the scenario's file, without its extension. */
  name: string;
  text: string;
  /** The start of the address, such as "#new", if the page itself has that text. */
  source?: string;
  /** Names the place at which the playground opens. */
  address: URLSearchParams;
  keptDraft?: string;
  /** Whether all controls are shown. The choice outlives the scenario. */
  hasMore: boolean;
  onMore: (hasMore: boolean) => void;
}

interface RunningProps extends PlaygroundProps {
  experiment: Experiment;
  shown: Shown;
  draft: Draft;
  outlook: Outlook;
  look: (change: Partial<Outlook>) => void;
  language: string;
}

function faultEditorOf(shown: Shown, apply: Experiment['apply'], open: (dialog: Dialog) => void): FaultEditor {
  const { faults } = shown.answer;
  // After a removal, a late click or key must not change the fault that has moved into the removed fault's place.
  const edit = (of: number, change: (now: Shown, fault: PlannedFault) => Change) => apply((now) => {
    const fault = now.answer.faults.find(({ index }) => index === faults[of].index);
    return fault && now.answer.faults.length >= faults.length ? change(now, fault) : typing(now, now.text);
  });
  return {
    fresh: faults.findIndex((fault) => fault.index === shown.fresh),
    canEdit: (of) => faults[of].index >= 0,
    move: (of, to) => edit(of, (now, { index, at, lasts }) => movingFault(now, index, { at: to(at), lasts })),
    remove: (of) => edit(of, (now, { index }) => removingFault(now, index)),
    open: (of, place) => open({ name: 'Fault', of, place }),
  };
}

function Running(props: RunningProps): JSX.Element {
  const { engine, embedded, name, experiment, shown, draft, outlook, look, language, hasMore, onMore } = props;
  const { text, answer, cursor } = shown;
  const { apply, refused } = experiment;
  const data = answer.run;
  const { view, lanes, lifted = 'finding' in data, sheet, compared } = outlook;
  const setLifted = (to: boolean) => look({ lifted: to });
  const setSheet = (to?: Outlook['sheet']) => look({ sheet: to });
  const say = useSay();
  const isNarrow = useIsNarrow();
  const isEditing = sheet === 'Scenario';
  const [dialog, setDialog] = useState<Dialog>();
  const revealed = isRevealed({ data, cursor, lifted });
  // "What helps" tells the outcome, so it closes as soon as the page asks what will happen.
  const isPredicting = !revealed || asksForPrediction(shown);
  const showsHelp = sheet === 'What helps' && !isPredicting;
  const findings = useFindings(embedded.module, text, showsHelp);
  useLayoutEffect(() => {
    if (sheet === 'What helps' && isPredicting) setSheet();
  }, [isPredicting]);
  const title = say(revealed && data.title ? data.title : 'Playground');
  useDocumentTitle(`${title} · Fencepost`);
  const place = placeText(data, cursor, outlook, hasMore);
  useKeptPlace({ shown, place, draft: draft.text, source: text === props.text ? props.source : undefined });
  const hasRefusedDraft = draft.errors.length > 0;
  useHistoryKeys(experiment);
  useLayoutEffect(() => setDialog((now) => (now?.name === 'Fault' ? undefined : now)), [answer]);
  const opener = (popup: 'Library' | 'Settings' | 'Faults' | 'Share') => ({
    'aria-haspopup': 'dialog' as const,
    onClick: (event: { currentTarget: Element }) =>
      setDialog({ name: popup, place: event.currentTarget.getBoundingClientRect() }),
  });
  const restart = (edits: Edit[], what: string) => apply((now) => restarting(now, edits, what));
  const { catalogue } = embedded;
  const onWhatHelps = () => {
    setLifted(true);
    experiment.setCursor(cursor); // this ends the notice
    setSheet('What helps');
  };
  const own = variantsOf(catalogue, answer);
  // A second click must not apply the edits to a text for which they were not made.
  const onKeep = ({ edits, label }: Variant) =>
    apply((now) => (now.text === text ? restarting(now, edits, label) : typing(now, now.text)));
  const onPlay = (edits: Edit[], harm: string) => {
    look({ sheet: undefined, lifted: false });
    apply((now) => (now.text === text ? playingWorstRun(now, edits, harm) : typing(now, now.text)));
  };
  const onApply = (variant: Variant) => {
    if (isNarrow) setSheet(); // the sheet covers the picture
    onKeep(variant);
  };
  const onCompare = (label: string) => {
    history.pushState(history.state, ''); // so that Back returns to this run
    look({ compared: label });
  };
  if (compared !== undefined) {
    const variants = [...(findings.advice?.remedies ?? []).map(variantOf), ...own];
    const onLeave = () => look({ compared: undefined });
    const isAwaited = showsHelp && !findings.problem && variants.every(({ label }) => label !== compared)
      && !findings.advice;
    return (
      <LanguageContext.Provider value="en">
        {isAwaited ? <Unrunnable title="Trying what helps…" /> : (
          <TwoRuns {...{ engine, variants, shown, onKeep, onLeave }} chosen={compared}
            onChoose={(label) => look({ compared: label })} />
        )}
      </LanguageContext.Provider>
    );
  }
  const toolbar = (
    <div class="toolbar">
      <WriteButton shown={shown} apply={apply} />
      {hasMore && (
        <>
          <Steppers shown={shown} apply={apply} />
          <button class="chip" {...opener('Settings')}>Settings</button>
          <button class="chip" {...opener('Faults')}>Faults</button>
          <button class="chip" onClick={onWhatHelps}>What helps</button>
        </>
      )}
    </div>
  );
  const menus = <><Chips {...{ catalogue, answer }} onRestart={restart} />{isNarrow && toolbar}</>;
  const more = (
    <button class="quiet more" aria-pressed={hasMore} onClick={() => onMore(!hasMore)}>{say('More')}</button>
  );
  const save = (content: string) => saveFile(`${revealed ? name : 'playground'}.json`, content);
  const heading = hasMore ? <button {...opener('Library')}><b>Library ▾</b> {revealed && data.title}</button>
    : <>{title} <small class="release">{summaryOf(answer)}</small></>;
  const tools = (
    <>
      <History experiment={experiment} />
      <button class="quiet" aria-pressed={isEditing} onClick={() => setSheet(isEditing ? undefined : 'Scenario')}>
        Text
      </button>
      <button class="quiet" onClick={() => save(hasRefusedDraft ? text : draft.text)}>Save</button>
      <button class="quiet" {...opener('Share')}>Share</button>
    </>
  );
  const draftActions = (
    <>
      <button class="btn" onClick={() => saveFile('draft.json', draft.text)}>Save the draft</button>
      <button class="btn" onClick={draft.discard}>Discard the draft</button>
    </>
  );
  const side = (isEditing || showsHelp) && (
    <Sheet key={sheet} title={say(sheet)} onClose={() => setSheet()}>
      {isEditing
        ? <Editor draft={draft} warnings={draft.text === text ? answer.warnings : []} actions={draftActions} />
        : <WhatHelps {...{ findings, own, onPlay, onApply, onCompare }} />}
    </Sheet>
  );
  const draftNotice = hasRefusedDraft && !isEditing
    && <DraftNotice draft={draft} onEdit={() => setSheet('Scenario')} />;
  const share = { text, place: placeText(data, cursor, { ...outlook, sheet: undefined }, hasMore), hasRefusedDraft };
  return (
    <>
      <Stage {...{ data, cursor, lifted, lanes, view, side, heading, language }} {...(hasMore && { menus, tools })}
        home={HOME} pinned={more} isCalm={!hasMore} direction={hasMore ? undefined : CALM_PICTURE}
        explain={explainWith(engine, text)}
        panel={<TurnPanel {...{ experiment, shown, lifted, onWhatHelps, hasMore }} isRevealed={revealed}
          onLifted={setLifted} />}
        editor={faultEditorOf(shown, apply, setDialog)} picked={dialog?.name === 'Break' ? dialog.target : undefined}
        onPick={(target, near) => setDialog({ name: 'Break', target, place: near })}
        toolbar={<div class="above-picture">{!isNarrow && toolbar}{draftNotice}</div>} prefersRecords
        isHeld={dialog !== undefined || experiment.isRunning} onCursor={experiment.setCursor}
        onLift={() => setLifted(true)} onLanes={(to) => look({ lanes: to })} onView={(to) => look({ view: to })} />
      {dialog && <Dialogs {...{ dialog, embedded, shown, share }} onChange={apply} onDialog={setDialog} />}
      <Toast experiment={experiment} showsProblems={refused?.text !== draft.text} showsNotice={lanes} />
    </>
  );
}

function Refused({ name, draft }: { name: string; draft: Draft }): JSX.Element {
  const code = useCode(draft.text);
  useAddress(code && `#s=${code}`);
  return (
    <Unrunnable title="This scenario cannot run here.">
      <Editor draft={draft} warnings={[]} />
      <div class="popup-actions">
        <FreshStart />
        <button class="btn" onClick={() => saveFile(`${name}.json`, draft.text)}>Save</button>
      </div>
    </Unrunnable>
  );
}

export function Playground(props: PlaygroundProps): JSX.Element {
  const { engine, name, text, address, keptDraft, hasMore } = props;
  const [outlook, setOutlook] = useState(() => outlookIn(address));
  const look = (change: Partial<Outlook>) => setOutlook((now) => ({ ...now, ...change }));
  const remembered = useMemo(() => rememberedWith(text), []);
  const experiment = useExperiment({
    engine, name, remembered, first: { text, ...stepIn(address) }, lanes: outlook.lanes,
    onNoLanes: () => look({ lanes: false }),
  });
  const { shown, refused, replace } = experiment;
  const onText = (typed: string) => {
    if (!shown) look({ sheet: 'Scenario' }); // the editor stays open once the user has repaired the first text
    replace(typing(shown, typed));
  };
  const draft = useDraft({ running: shown?.text ?? text, kept: keptDraft, experiment, onText });
  // What "More" adds exists only in English, and its button says so.
  const language = hasMore ? 'en' : pictureLanguage(chosenLanguage());
  useDocumentLanguage(language);
  if (!shown && refused) return <Refused {...{ name, draft }} />;
  return (
    <LanguageContext.Provider value={language}>
      {shown ? <Running {...props} {...{ experiment, shown, draft, outlook, look, language }} />
        : <Unrunnable title="Running the scenario…" />}
    </LanguageContext.Provider>
  );
}
