// Which of its views the stage shows.
import type { JSX } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Moment, RunData } from '../data.ts';
import type { PictureKind } from '../picture/layers.ts';
import type { Layout } from '../picture/whole_cluster.tsx';
import { useKeys } from './hooks.ts';
import { useSay } from './language.ts';

/** What the user has chosen. The stage decides the rest. */
export interface ChosenView {
  picture?: PictureKind;
  hasCharts?: boolean;
  /** The name of the partition that stays in view, or '' for the metadata log. */
  pinned?: string;
}

export interface ViewProps {
  data: RunData;
  /** The view until the user chooses one. By default, a run with several partitions opens on the whole cluster. */
  picture?: PictureKind;
  /** The number of a lesson's screen. Each screen forgets the view that the user chose on the previous one. */
  screen?: number;
  /** A small cluster opens on its records instead of its charts. */
  prefersRecords?: boolean;
  /** Whether the lanes are shown instead of the picture. Without these two, the stage keeps that state itself. */
  lanes?: boolean;
  onLanes?: (shown: boolean) => void;
  /** The same for the other choices. */
  view?: ChosenView;
  onView?: (view: ChosenView) => void;
}

export interface Views {
  lanes: boolean;
  /** It is missing in the Partition view. */
  layout?: Layout;
  /** The Partition view shows only the brokers. */
  isBare: boolean;
  /** The user has left the view in which the stage opened. */
  isChosen: boolean;
  /** The kinds of moment that this view does not play. */
  skips: Moment['kind'][];
  pinned?: string;
  onPin: (name?: string) => void;
  tabs: JSX.Element;
  chartsButton?: JSX.Element;
}

export function useViews(props: ViewProps): Views {
  const { data: { scene }, picture, prefersRecords } = props;
  const [ownLanes, setOwnLanes] = useState(false);
  const { lanes = ownLanes, onLanes = setOwnLanes } = props;
  const [ownView, setOwnView] = useState<ChosenView>({});
  const { view: choices = ownView, onView = setOwnView } = props;
  const { picture: chosen, hasCharts = !prefersRecords, pinned } = choices;
  useLayoutEffect(() => setOwnView((now) => ({ ...now, picture: undefined })), [picture]);
  useLayoutEffect(() => setOwnView((now) => ({ hasCharts: now.hasCharts })), [props.screen]);
  const say = useSay();
  const view = chosen ?? picture ?? (scene.allPartitions > 1 ? 'cluster' : 'partition');
  const ofCluster = hasCharts || !scene.isSmall ? 'cells' : view === 'leaders' ? 'leaders' : 'records';
  const layout = view === 'partition' || view === 'brokers' ? undefined : ofCluster;
  const show = (next: PictureKind) => {
    onView({ ...choices, picture: next });
    onLanes(false);
  };
  useKeys({ l: () => onLanes(!lanes), ...(!lanes && { c: () => show('cluster'), p: () => show('partition') }) });
  const toggle = (name: string, isPressed: boolean, onClick: () => void) =>
    <button class="quiet" aria-pressed={isPressed} onClick={onClick}>{say(name)}</button>;
  return {
    lanes, layout, pinned, isBare: view === 'brokers', isChosen: lanes || chosen !== undefined,
    skips: layout === 'cells' ? ['move', 'aside'] : layout ? [] : ['aside'],
    onPin: (name) => {
      onView({ ...choices, picture: 'partition', pinned: name });
      onLanes(false);
    },
    tabs: (
      <div class="views">
        {toggle('Cluster', !lanes && layout !== undefined, () => show('cluster'))}
        {toggle('Partition', !lanes && !layout, () => show('partition'))}
        {toggle('Lanes', lanes, () => onLanes(!lanes))}
      </div>
    ),
    chartsButton: layout && scene.isSmall
      ? toggle('Charts', hasCharts, () => onView({ ...choices, hasCharts: !hasCharts })) : undefined,
  };
}
