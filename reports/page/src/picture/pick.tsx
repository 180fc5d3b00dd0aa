import type { ComponentChildren, JSX } from 'preact';
import type { Target } from '../data.ts';
import { canPick, classes, say, useSight } from './sight.ts';

interface PickProps {
  target: Target;
  /** The accessible name. It contains the visible words in their order, so that voice control finds the target. */
  label: string;
  class: string;
  children?: ComponentChildren;
}

const keyOf = (target: Target) =>
  target.kind === 'link' ? `link ${[target.from, target.to].sort().join(' ')}` : `${target.kind} ${target.name}`;

/** A node, a link or a rack. It is a button if the page lets the user choose it. */
export function Pick({ target, label, class: look, children }: PickProps): JSX.Element {
  const sight = useSight();
  const { onPick, picked } = sight;
  const shared = { 'aria-label': label, 'data-node': target.kind === 'node' ? target.name : undefined };
  if (!onPick || !canPick(sight, target.kind)) return <div class={look} role="group" {...shared}>{children}</div>;
  const isPicked = picked !== undefined && keyOf(picked) === keyOf(target);
  return (
    <button type="button" class={classes(look, isPicked && 'picked')} aria-haspopup="dialog" title={label} {...shared}
      onClick={(event) => onPick(target, event.currentTarget.getBoundingClientRect())}>
      {children}
    </button>
  );
}

/** Marks what the user can break. */
export function Bolt(): JSX.Element | null {
  if (!useSight().onPick) return null;
  return <svg class="bolt" viewBox="0 0 12 18" aria-hidden="true"><path d="M8 0 0 11h5l-1 7 8-11H7z" /></svg>;
}

export function Rack({ name }: { name: string }): JSX.Element {
  const sight = useSight();
  const { nodes, scene } = sight.data;
  const label = say(sight, 'rack {}', name);
  const members = nodes.filter((_, node) => scene.racks[node] === name).map((node) => node.name);
  return (
    <Pick class="rack" label={label} target={{ kind: 'rack', name, nodes: members }}>
      <span>{label}</span>{canPick(sight, 'rack') && <Bolt />}
    </Pick>
  );
}
