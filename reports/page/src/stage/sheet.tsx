import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useSay } from './language.ts';

interface SheetProps {
  title: string;
  closeLabel?: string;
  onClose: () => void;
  children: ComponentChildren;
}

/** A column beside the picture. The sheet takes the focus when it opens, and gives the focus back when it closes. */
export function Sheet({ title, closeLabel, onClose, children }: SheetProps): JSX.Element {
  const say = useSay();
  const box = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const before = document.activeElement;
    box.current?.focus({ preventScroll: true });
    return () => {
      if (before instanceof HTMLElement) before.focus({ preventScroll: true });
    };
  }, []);
  return (
    <section class="side" ref={box} tabIndex={-1} aria-label={title}
      onKeyDown={(event) => event.key === 'Escape' && onClose()}>
      <div class="side-head">
        <h2>{title}</h2>
        <button class="quiet" onClick={onClose}>{closeLabel ?? say('Close')}</button>
      </div>
      {children}
    </section>
  );
}
