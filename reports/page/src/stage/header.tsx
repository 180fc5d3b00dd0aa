import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useSay } from './language.ts';

interface HeaderProps {
  /** The address of the first screen, if the page has one. */
  home?: string;
  heading: ComponentChildren;
  menus?: ComponentChildren;
  /** Controls that stay in sight on a narrow screen, where a button unfolds the menus and the tools. */
  pinned?: ComponentChildren;
  tools?: ComponentChildren;
}

export function Header({ home, heading, menus, pinned, tools }: HeaderProps): JSX.Element {
  const [unfolded, setUnfolded] = useState(false);
  const say = useSay();
  const foldAfterButton = (event: MouseEvent) => {
    if (event.target instanceof Element && event.target.closest('button:not(.stepper *)')) setUnfolded(false);
  };
  const brand = home === undefined ? <span class="brand">Fencepost</span> : <a class="brand" href={home}>Fencepost</a>;
  return (
    <header class={unfolded ? 'top unfolded' : 'top'}>
      {brand}
      {home !== undefined && <a class="top-home" href={home} aria-label={say('First screen')}>‹</a>}
      <h1>{heading}</h1>
      <div class="top-menus" onClick={foldAfterButton}>{menus}</div>
      {pinned}
      <div class="top-tools" onClick={foldAfterButton}>{tools}</div>
      {Boolean(menus ?? tools) && (
        <button class="top-more" aria-label="Menu" aria-expanded={unfolded} onClick={() => setUnfolded(!unfolded)}>
          ≡
        </button>
      )}
    </header>
  );
}
