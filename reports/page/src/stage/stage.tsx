// The page around the picture. The report, the playground and the lessons fill its slots and own its cursor.
import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import './stage.css';
import './footer.css';
import type { RunData } from '../data.ts';
import { Lanes } from '../lanes/lanes.tsx';
import { Run } from '../lanes/run.js';
import { Cluster, type ClusterProps } from '../picture/cluster.tsx';
import type { FaultEditor } from './band.tsx';
import { type Cursor, cursorAt, cursorAtRow, stopsOf } from './cursor.ts';
import { Footer } from './footer.tsx';
import { Header } from './header.tsx';
import { Help } from './help.tsx';
import { useKeys } from './hooks.ts';
import { usePlayer } from './player.ts';
import { Sentence } from './sentence.tsx';
import { StorySheet } from './story_sheet.tsx';
import { AskWhy, type Explain, WhySheet } from './why.tsx';

export interface StageProps extends Pick<ClusterProps, 'onPick' | 'picked'> {
  data: RunData;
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
  tools?: ComponentChildren;
  /** The content of the curtain, usually a `Panel`. */
  panel?: ComponentChildren;
  /** A `Sheet` beside the picture. */
  side?: ComponentChildren;
  /** Finds the causes of rows whose causes are not part of `data`. */
  explain?: Explain;
  editor?: FaultEditor;
  /** Whether the lanes are shown instead of the picture. Without these two, the stage keeps that state itself. */
  lanes?: boolean;
  onLanes?: (shown: boolean) => void;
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

export function Stage(props: StageProps): JSX.Element {
  const { data, cursor, onCursor, lifted, onLift, limit, side } = props;
  const run = runOf(data);
  const stops = useMemo(() => stopsOf(data), [data]);
  const [ownLanes, setOwnLanes] = useState(false);
  const { lanes = ownLanes, onLanes = setOwnLanes } = props;
  const [sheet, setSheet] = useState<'story' | { of: string; asked: number }>();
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
  const player = usePlayer(data, moment, lanes ? moment : last, onMoment);
  const close = () => setSheet(undefined);
  const askWhy = () => setSheet({ of: data.fingerprint, asked: row });
  const toggleStory = () => setSheet(sheet === 'story' ? undefined : 'story');
  useKeys({ l: () => onLanes(!lanes), w: askWhy, s: toggleStory, ...(!lanes && { '?': () => setHelp(true) }) });
  useLayoutEffect(() => {
    if (side) close();
  }, [Boolean(side)]);
  useLayoutEffect(() => {
    if (props.picked) player.setPlaying(false);
  }, [props.picked]);
  const beside = sheet === 'story' ? (
    <StorySheet {...{ data, stops, moment, horizon, isOpen, onMoment, onLift }} onClose={close} />
  ) : sheet?.of === data.fingerprint && sheet.asked <= lastRow ? (
    <WhySheet {...{ run, row, onRow }} asked={sheet.asked} explain={props.explain} onClose={close} />
  ) : side;
  const lanesButton = <button class="quiet" aria-pressed={lanes} onClick={() => onLanes(!lanes)}>Lanes</button>;
  return (
    <AskWhy.Provider value={askWhy}>
      <div class="shell">
        <Header home={props.home} heading={props.heading} menus={props.menus} tools={props.tools}
          pinned={lanesButton} />
        {lanes && data.withoutLanes ? (
          <main class="lanes-frame"><p class="lanes-awaited" role="status">Collecting the events…</p></main>
        ) : lanes ? (
          <Lanes {...{ run, row, lastRow, onRow, onLift, beside }}
            horizon={isOpen ? Infinity : lifted ? lastRow : row} />
        ) : (
          <>
            <main class="view">
              <Sentence data={data} moment={moment} playing={player.playing} />
              <div class="view-picture" tabIndex={0} role="group" aria-label="The cluster">
                <Cluster data={data} moment={moment} onPick={props.onPick} picked={props.picked} />
              </div>
              {beside}
            </main>
            <Footer {...{ run, stops, moment, last, horizon, player, onMoment }} isOpen={lifted || isOpen}
              editor={props.editor} panel={props.panel} isStoryShown={sheet === 'story'} onStory={toggleStory}
              onHelp={() => setHelp(true)} />
          </>
        )}
        {help && <Help onClose={() => setHelp(false)} />}
      </div>
    </AskWhy.Provider>
  );
}
