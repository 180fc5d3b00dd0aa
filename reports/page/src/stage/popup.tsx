import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

const MARGIN = 8;

interface PopupProps {
  label: string;
  /** The popup opens next to this place. Without it, the popup opens in the middle of the window. */
  near?: DOMRect;
  onClose: () => void;
  children: ComponentChildren;
}

/** Puts a box below a place, or else above it, or else beside it, and always inside the window. */
function placeNear(box: HTMLElement, near: DOMRect): void {
  const { width, height } = box.getBoundingClientRect();
  const fitsBelow = near.bottom + height + 2 * MARGIN <= innerHeight;
  const fitsAbove = near.top - height - 2 * MARGIN >= 0;
  const left = fitsBelow || fitsAbove ? near.left : near.right + MARGIN;
  const top = fitsBelow ? near.bottom + MARGIN : fitsAbove ? near.top - height - MARGIN : near.top;
  box.style.margin = '0';
  box.style.left = `${Math.max(MARGIN, Math.min(left, innerWidth - width - MARGIN))}px`;
  box.style.top = `${Math.max(MARGIN, Math.min(top, innerHeight - height - MARGIN))}px`;
}

/** The backdrop and the scroll bar both count as the dialog itself, so only the position tells them apart. */
function isOutside({ target, clientX: x, clientY: y }: PointerEvent, box: HTMLElement): boolean {
  const { left, right, top, bottom } = box.getBoundingClientRect();
  return target === box && (x < left || x > right || y < top || y > bottom);
}

function moveFocus(event: KeyboardEvent, box: HTMLElement): void {
  const by = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
  const items = [...box.querySelectorAll<HTMLElement>('.item')];
  if (by === 0 || items.length === 0 || event.target instanceof HTMLSelectElement) return;
  event.preventDefault();
  const at = items.findIndex((item) => item === document.activeElement);
  items.at((at + by) % items.length)?.focus();
}

/** A modal box. Escape or a click outside closes it, and the arrow keys move between its items. */
export function Popup({ label, near, onClose, children }: PopupProps): JSX.Element {
  const box = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = box.current;
    dialog?.showModal();
    // Closing the dialog before it is removed returns the focus to where it was.
    return () => dialog?.close();
  }, []);
  useLayoutEffect(() => {
    if (!box.current) return;
    if (near) placeNear(box.current, near);
    if (!box.current.contains(document.activeElement)) box.current.querySelector<HTMLElement>('button, input')?.focus();
  });
  return (
    <dialog ref={box} class="popup" aria-label={label} onCancel={onClose}
      onPointerDown={(event) => isOutside(event, event.currentTarget) && onClose()}
      onKeyDown={(event) => moveFocus(event, event.currentTarget)}>
      <div class="popup-content">{children}</div>
    </dialog>
  );
}

interface ItemProps {
  title: string;
  note?: string;
  onClick: () => void;
}

/** One choice of a popup. */
export function Item({ title, note, onClick }: ItemProps): JSX.Element {
  return <button class="item" onClick={onClick}><b>{title}</b>{note && <> <span>{note}</span></>}</button>;
}
