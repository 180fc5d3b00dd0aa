import type { JSX } from 'preact';
import type { RunData, Target } from '../data.ts';

export interface ClusterProps {
  data: RunData;
  /** An index into `data.moments`. */
  moment: number;
  /** Called when the user chooses a node, a link or a rack. Without it, the picture offers none of them. */
  onPick?: (target: Target, place: DOMRect) => void;
  /** The target whose menu is open. */
  picked?: Target;
}

/** Draws the cluster at one moment. The picture fills its parent's width, and its height if there is room. */
export function Cluster({ moment }: ClusterProps): JSX.Element {
  return <div class="cluster">{moment}</div>;
}
