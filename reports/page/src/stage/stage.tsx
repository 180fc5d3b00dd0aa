// The page around the picture. The report, the playground and the lessons fill its slots and own its cursor.
import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import './stage.css';
import './footer.css';
import { RunCharts } from '../charts/run_charts.tsx';
import type { RunData } from '../data.ts';
import { Lanes } from '../lanes/lanes.tsx';
import { Run } from '../lanes/run.js';
import { useFlights, useSubjectInView } from '../picture/attention.ts';
import { Cluster, type ClusterProps } from '../picture/cluster.tsx';
import { classOfLayers, type Direction, directedBoard, LAYERS, withWording } from '../picture/layers.ts';
import { boardAt, frameAt } from '../picture/scene.ts';
import { WholeCluster } from '../picture/whole_cluster.tsx';
import type { FaultEditor } from './band.tsx';
import { type Cursor, cursorAt, cursorAtRow, stopsOf } from './cursor.ts';
import { Footer } from './footer.tsx';
import { Header } from './header.tsx';
import { Help } from './help.tsx';
import { useIsNarrow, useKeys } from './hooks.ts';
import { PlainWhy, type WhyOfLesson } from './plain_why.tsx';
import { type Player, usePlayer } from './player.ts';
import { headlineAt, Sentence, type SentenceProps } from './sentence.tsx';
import { StorySheet } from './story_sheet.tsx';
import { useViews, type ViewProps, type Views } from './views.tsx';
import { AskWhy, type Explain, WhySheet } from './why.tsx';

export interface StageProps extends ViewProps, Pick<ClusterProps, 'onPick' | 'picked'> {
  /** The language of the picture, and of the headlines of `direction`. */
  language?: string;
  headlineAs?: SentenceProps['textAs'];
  cursor: Cursor;
  onCursor: (cursor: Cursor) => void;
  /** While the curtain is down, the stage hides everything after the cursor. The slots must do the same. */
  lifted: boolean;
  /** Lifts the curtain. Without it, the story and the lanes offer no way to do that. */
  onLift?: () => void;
  /** The last moment that the cursor may reach. Nothing after it is shown, even if the curtain is lifted. */
  limit?: number;
  /** The slots of the header, from left to right. `home` is the address behind the product's name. */
  home?: string;
  heading: ComponentChildren;
  menus?: ComponentChildren;
  pinned?: ComponentChildren;
  tools?: ComponentChildren;
  /** The content of the curtain, usually a `Panel`. */
  panel?: ComponentChildren;
  /** A `Sheet` beside the picture. */
  side?: ComponentChildren;
  /** Finds the causes of rows whose causes are not part of `data`. */
  explain?: Explain;
  editor?: FaultEditor;
  /** A row of controls above the picture. */
  toolbar?: ComponentChildren;
  /** Play waits while this is true. */
  isHeld?: boolean;
  direction?: Direction;
  /** Replaces the footer. The stage then offers no other views. */
  calmFooter?: ComponentChildren;
  why?: WhyOfLesson;
  /** The stage offers only its nodes, its slider, Back, Play, Next and "Why?". The keys still work. */
  isCalm?: boolean;
}

const runs = new WeakMap<RunData, Run>();

/** The rows of a run in decoded form. Each run is decoded once. */
export function runOf(data: RunData): Run {
  const run = runs.get(data) ?? new Run(data);
  runs.set(data, run);
  return run;
}

/** Whether the outcome may be shown. At the end of the run, the curtain has nothing left to hide. */
export function isRevealed({ data, cursor, lifted, limit }: Pick<StageProps, 'data' | 'cursor' | 'lifted' | 'limit'>) {
  const end = data.moments.length - 1;
  return lifted ? (limit ?? end) >= end : limit === undefined && cursor.moment === end;
}

interface PictureProps extends StageProps {
  views: Views;
  player: Player;
  charts?: JSX.Element;
}

function Picture({ data, cursor: { moment }, onPick, picked, views, player, ...slots }: PictureProps): JSX.Element {
  const { layout, pinned, onPin } = views;
  const box = useRef<HTMLDivElement>(null);
  const { headline: text = '', subjects, layers = LAYERS, withheld } = slots.direction ?? {};
  const { language } = slots;
  const wording = { language, layers, withheld };
  const drawn = useMemo(() => withWording(data, wording), [data, language, layers.join(), withheld]);
  const directed = directedBoard(data, moment, slots.direction);
  // The story's sentence and its messages may be about another log than the one that a lesson has chosen.
  const isElsewhere = !layout && directed !== frameAt(data.scene, moment).board;
  const headline = text ? { text, stress: '', language }
    : isElsewhere && data.moments[moment].line < 0 ? { text: boardAt(data.scene, directed, moment).summary, stress: '' }
      : headlineAt(data, moment, layout !== undefined, views.skips);
  useSubjectInView(box, headline.text, `${layout} ${moment} ${directed}`, subjects);
  useFlights(isElsewhere ? undefined : box, drawn, moment, player.speed);
  const staging = {
    picksOnlyNodes: slots.isCalm, hidesQuorum: slots.isCalm ?? (withheld && 'quorum'.search(withheld) >= 0),
    isCourse: slots.direction?.isCourse, isBare: views.isBare,
  };
  const shared = { data: drawn, moment, onPick, picked, pinned, onPin, ...staging };
  return (
    <main class={`view ${classOfLayers(layers)}`}>
      <Sentence {...headline} t={data.moments[moment].t} playing={player.playing} textAs={slots.headlineAs} />
      {slots.toolbar}
      <div class="view-picture" ref={box} tabIndex={0} role="group" aria-label="The cluster" lang="en">
        {layout ? <WholeCluster {...shared} layout={layout} /> : <Cluster {...shared} directed={directed} />}
        {slots.charts}
      </div>
      {slots.side}
    </main>
  );
}

export function Stage(props: StageProps): JSX.Element {
  const { data, cursor, onCursor, lifted, onLift, limit, side, screen, explain, editor, isHeld = false } = props;
  const run = runOf(data);
  const stops = useMemo(() => stopsOf(data), [data]);
  const views = useViews({ ...props, picture: props.direction?.picture ?? props.picture });
  const { lanes, skips } = views;
  const isNarrow = useIsNarrow();
  const [sheet, setSheet] = useState<'story' | { of: RunData; asked: Cursor }>();
  const [help, setHelp] = useState(false);
  const { moment, row } = cursor;
  const last = Math.min(limit ?? Infinity, data.moments.length - 1);
  const lastRow = last < data.moments.length - 1 ? data.moments[last].row : run.count - 1;
  const isOpen = isRevealed(props);
  const horizon = lifted ? last : moment;
  const onMoment = (to: number) => onCursor(cursorAt(data, Math.min(to, last)));
  const onRow = (to: number) => {
    const next = cursorAtRow(data, Math.max(0, Math.min(to, lastRow)));
    onCursor({ ...next, moment: Math.min(next.moment, last) });
  };
  const player = usePlayer({ data, moment, last: lanes ? moment : last, skips, screen, onMoment, isHeld });
  const visit = (to: number) => {
    player.setPlaying(false);
    onMoment(to);
  };
  const close = () => setSheet(undefined);
  const askWhy = () => {
    player.setPlaying(false);
    setSheet({ of: data, asked: cursor });
  };
  const toggleStory = () => setSheet(sheet === 'story' ? undefined : 'story');
  useKeys({ w: askWhy, s: toggleStory, ...(!lanes && { '?': () => setHelp(true) }) });
  useLayoutEffect(() => {
    if (side || sheet !== 'story') close();
  }, [Boolean(side), screen]);
  const isCurrent = (of: RunData) => of.fingerprint === data.fingerprint && of.moments.length === data.moments.length;
  const beside = sheet === 'story' ? (
    <StorySheet {...{ data, stops, moment, horizon, isOpen, onLift }} onMoment={visit} onClose={close} />
  ) : !sheet || !isCurrent(sheet.of) || sheet.asked.row > lastRow ? side : lanes ? (
    <WhySheet {...{ run, row, onRow, explain }} asked={sheet.asked.row} onClose={close} />
  ) : (
    <PlainWhy {...{ run, explain }} moment={sheet.asked.moment} {...props.why} current={moment} onMoment={visit}
      onClose={close} />
  );
  // A sheet needs the height that the charts would take.
  const charts = views.layout !== 'cells' || beside ? undefined
    : <RunCharts {...{ data, moment, horizon, editor }} onMoment={visit} />;
  // A calm stage needs its tabs once the user has left the first view, to get back there.
  const hasTabs = !props.calmFooter && (!props.isCalm || views.isChosen);
  return (
    <AskWhy.Provider value={askWhy}>
      <div class="shell">
        <Header home={props.home} heading={props.heading} menus={props.menus} tools={props.tools}
          pinned={<>{hasTabs && views.tabs}{props.pinned}</>} />
        {lanes && data.withoutLanes ? (
          <main class="lanes-frame"><p class="lanes-awaited" role="status">Collecting the events…</p></main>
        ) : lanes ? (
          <Lanes {...{ run, row, lastRow, onRow, onLift, beside }}
            horizon={isOpen ? Infinity : lifted ? lastRow : row} />
        ) : (
          <>
            <Picture {...props} {...{ views, player }} side={beside} charts={isNarrow ? charts : undefined} />
            {props.calmFooter ?? (
              <Footer {...{ run, stops, moment, last, horizon, player, onMoment, editor }} isOpen={lifted || isOpen}
                panel={props.panel} isStoryShown={sheet === 'story'} onStory={toggleStory} onHelp={() => setHelp(true)}
                charts={isNarrow ? undefined : charts} extras={views.chartsButton} isCalm={props.isCalm} />
            )}
          </>
        )}
        {help && <Help onClose={() => setHelp(false)} />}
      </div>
    </AskWhy.Provider>
  );
}
