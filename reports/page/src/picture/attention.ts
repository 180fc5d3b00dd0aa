// Leads the eye to what happens at a moment. Neither effect takes a click.
import type { RefObject } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import type { RunData } from '../data.ts';
import { frameAt } from './scene.ts';

const FLIGHT_MS = 420;
const SERVERS = /\b[bc]\d+\b/g;
const NODES = /\b[a-z]\d+\b/g;

const nodeIn = (picture: HTMLElement, name: string) => picture.querySelector(`[data-node="${CSS.escape(name)}"]`);

function spanOf(elements: Element[]): number {
  const places = elements.map((element) => element.getBoundingClientRect());
  return Math.max(...places.map(({ bottom }) => bottom)) - Math.min(...places.map(({ top }) => top));
}

/** Marks the rows of the subjects, and folds minor labels and then the other rows away if room is short. */
function makeRoom(picture: HTMLElement, rows: Element[], subjects: Element[]): void {
  for (const row of picture.querySelectorAll('.replica')) row.toggleAttribute('data-subject', rows.includes(row));
  delete picture.dataset.tight;
  delete picture.dataset.full;
  if (rows.length > 0 && picture.scrollHeight > picture.clientHeight + 1) picture.dataset.full = '';
  for (const tightness of ['yes', 'very']) {
    if (rows.length > 0 && spanOf(subjects) > picture.clientHeight) picture.dataset.tight = tightness;
  }
}

/**
 * Scrolls as many subjects into view as fit together. Earlier names come first. The servers that the sentence
 * names come before the `given` subjects.
 */
export function useSubjectInView(
  box: RefObject<HTMLElement | null>, sentence: string, view: unknown, given: string[] = [],
): void {
  useLayoutEffect(() => {
    const picture = box.current;
    if (!picture) return undefined;
    const show = () => {
      const names = [...new Set([...sentence.match(given.length > 0 ? NODES : SERVERS) ?? [], ...given])];
      const named = names.flatMap((name) => nodeIn(picture, name) ?? []);
      const rows = named.flatMap((node) => node.closest('.replica, .broker-line, .client-box') ?? []);
      makeRoom(picture, given.length > 0 ? rows : [], [...named, ...rows]);
      // Each screen of a lesson starts at the top, so that the ruler is in sight if there is room.
      if (given.length > 0) picture.scrollTop = 0;
      const summary = picture.querySelector('.summary');
      const visible = picture.getBoundingClientRect();
      let [top, bottom] = [Infinity, -Infinity];
      for (const subject of [...named, ...rows, ...(summary ? [summary] : [])]) {
        const place = subject.getBoundingClientRect();
        const wider = [Math.min(top, place.top), Math.max(bottom, place.bottom)];
        if (wider[1] - wider[0] <= visible.height) [top, bottom] = wider;
      }
      picture.scrollTop += Math.floor(Math.min(0, top - visible.top)) + Math.ceil(Math.max(0, bottom - visible.bottom));
    };
    show();
    const observer = new ResizeObserver(show);
    observer.observe(picture);
    return () => observer.disconnect();
  }, [sentence, view, given.join()]);
}

/** Lets the messages of a moment fly from their senders to their receivers, one after the other. */
export function useFlights(
  box: RefObject<HTMLElement | null> | undefined, data: RunData, moment: number, speed: number,
): void {
  useLayoutEffect(() => {
    const picture = box?.current;
    if (!picture || matchMedia('(prefers-reduced-motion: reduce)').matches) return undefined;
    const { board, messages = [] } = frameAt(data.scene, moment);
    const { top, bottom } = picture.getBoundingClientRect();
    const centreOf = (node: number) => {
      const end = picture.querySelector(`[data-place="${node} ${board}"]`) ?? nodeIn(picture, data.nodes[node].name);
      const place = end?.getBoundingClientRect();
      return place && { x: place.x + place.width / 2, y: Math.min(bottom, Math.max(top, place.y + place.height / 2)) };
    };
    const tokens = messages.flatMap(({ from, to, token = '' }, i) => {
      const [start, end] = [centreOf(from), centreOf(to)];
      if (!start || !end || from === to) return [];
      const element = Object.assign(document.createElement('i'), { className: 'flight', ariaHidden: 'true' });
      element.dataset.token = token;
      Object.assign(element.style, { left: `${start.x}px`, top: `${start.y}px` });
      document.body.append(element);
      const transform = ['none', `translate(${end.x - start.x}px, ${end.y - start.y}px)`];
      const duration = FLIGHT_MS / speed;
      element.animate({ transform, opacity: [1, 1] }, { duration, delay: i * duration, easing: 'ease-in-out' });
      return [element];
    });
    return () => tokens.forEach((token) => token.remove());
  }, [data, moment]);
}
