// The members of consumer groups, each with its partitions and with the countdown of a silent session.
import { Fragment, type JSX } from 'preact';
import './members.css';
import { Pick } from './pick.tsx';
import { classes, nameOf, nodesOfKind, nodeTarget, say, serverOf, type Sight, useSight } from './sight.ts';
import { Timer } from './timer.tsx';

const MEMBERS_MAX = 6;

export const membersOf = (sight: Sight): number[] =>
  nodesOfKind(sight, 'client').filter((node) => serverOf(sight, node).duty);

function Member({ node }: { node: number }): JSX.Element {
  const sight = useSight();
  const { look, state, duty, ring, marks = [] } = serverOf(sight, node);
  const [name, words] = [nameOf(sight, node), [state, ...marks, duty].filter(Boolean).join(', ')];
  return (
    <>
      <Pick class={classes('member', look)} target={nodeTarget(sight, node)} label={`${name}, ${words}`}>
        <b>{name}</b> {words}
      </Pick>
      {ring && <Timer ring={ring} />}
    </>
  );
}

/** A line with the members that are not `drawn` elsewhere. Of many members, the silent ones are kept. */
export function Members({ drawn = [] }: { drawn?: number[] }): JSX.Element | null {
  const sight = useSight();
  const all = membersOf(sight).filter((node) => !drawn.includes(node));
  const silent = all.filter((node) => serverOf(sight, node).ring);
  const shown = [...new Set([...silent, ...all])].slice(0, MEMBERS_MAX).sort((a, b) => a - b);
  const groupOf = (node: number) => serverOf(sight, node).group ?? '';
  return all.length === 0 ? null : (
    <div class="members">
      {[...new Set(shown.map(groupOf))].map((group) => (
        <Fragment key={group}>
          <b>{say(sight, 'Group {}', group)}</b>
          {shown.map((node) => groupOf(node) === group && <Member key={node} node={node} />)}
        </Fragment>
      ))}
      {all.length > shown.length && <span>{say(sight, 'and {} more', all.length - shown.length)}</span>}
    </div>
  );
}
