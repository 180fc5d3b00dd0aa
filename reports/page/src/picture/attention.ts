// Leads the eye to what happens at a moment. Neither effect changes the layout or takes a click.
import type { RefObject } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import type { RunData } from '../data.ts';
import { frameAt } from './scene.ts';

const FLIGHT_MS = 420;

const nodeIn = (picture: HTMLElement, name: string) => picture.querySelector(`[data-node="${CSS.escape(name)}"]`);

/** Scrolls as many of the nodes that a sentence names into view as fit together. Earlier names come first. */
export function useSubjectInView(box: RefObject<HTMLElement | null>, sentence: string, view: unknown): void {
  useLayoutEffect(() => {
    const picture = box.current;
    if (!picture) return undefined;
    const show = () => {
      const named = (sentence.match(/\b[bc]\d+\b/g) ?? []).flatMap((name) => nodeIn(picture, name) ?? []);
      const rows = named.flatMap((node) => node.closest('.replica, .broker-line') ?? []);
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
  }, [sentence, view]);
}

/** Lets the messages of a moment fly from their senders to their receivers, one after the other. */
export function useFlights(box: RefObject<HTMLElement | null>, data: RunData, moment: number, speed: number): void {
  useLayoutEffect(() => {
    const picture = box.current;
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
