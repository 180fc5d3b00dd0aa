import type { RefObject } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

export const remInPixels = (): number => parseFloat(getComputedStyle(document.documentElement).fontSize);

/** The width of an element in units of the page's font size. */
export function useWidthInRem(element: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const box = element.current;
    if (!box) return undefined;
    const measure = () => setWidth(box.clientWidth / remInPixels());
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(box);
    return () => observer.disconnect();
  }, [element]);
  return width;
}

/** Whether the style sheets use their layout for phones. */
export function useIsNarrow(): boolean {
  const [query] = useState(() => matchMedia('(max-width: 700px)'));
  const [isNarrow, setNarrow] = useState(query.matches);
  useLayoutEffect(() => {
    const follow = () => setNarrow(query.matches);
    query.addEventListener('change', follow);
    return () => query.removeEventListener('change', follow);
  }, []);
  return isNarrow;
}

const SCROLLING_KEYS = new Set(['ArrowUp', 'ArrowDown', 'PageUp', 'PageDown', 'Home', 'End']);

/** Whether the element with the focus has its own use for a key. */
export function isKeyTaken(event: KeyboardEvent): boolean {
  const within = (selector: string) => event.target instanceof Element && event.target.closest(selector) !== null;
  if (event.defaultPrevented || within('dialog, select, textarea, input:not([type=range])')) return true;
  if (event.key === ' ') return within('button, summary, [role=button]');
  return SCROLLING_KEYS.has(event.key) && within('.reading');
}

/** Runs an action when its key is pressed anywhere on the page. */
export function useKeys(actions: Record<string, () => void>): void {
  useLayoutEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      const action = actions[event.key];
      if (!action || event.ctrlKey || event.metaKey || event.altKey || isKeyTaken(event)) return;
      event.preventDefault();
      action();
    };
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  });
}

export function useDocumentTitle(title: string): void {
  useLayoutEffect(() => {
    document.title = title;
  }, [title]);
}
