// The arrows between the clients and the brokers that they use. They are drawn after the layout, from its boxes.
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Client } from './scene.ts';
import { classes } from './sight.ts';

/** A client, as one board shows it. */
export interface Route {
  board: number;
  client: Client;
}

interface Arrow extends Route {
  /** The x and y of the two ends, in pixels from the corner of the matrix. */
  atClient: [number, number];
  atBroker: [number, number];
}

/** In pixels: the length of a tip, and the distance between two arrows at one broker. */
const TIP = 8;
const APART = 14;

function arrowsIn(matrix: Element, routes: Route[]): Arrow[] {
  const origin = matrix.getBoundingClientRect();
  const boxOf = (selector: string) => matrix.querySelector(selector)?.getBoundingClientRect();
  const isRight = ({ client }: Route) =>
    matrix.querySelector(`.broker-lines ~ .client-column [data-place^="${client.node} "]`) !== null;
  return routes.flatMap((route) => {
    const { node, broker } = route.client;
    const entry = boxOf(`[data-place="${node} ${route.board}"]`);
    const box = boxOf(`.client-box:has([data-place="${node} ${route.board}"])`);
    const line = boxOf(`[data-broker="${broker}"]`);
    if (!entry || !box || !line) return [];
    const peers = routes.filter((one) => one.client.broker === broker && isRight(one) === isRight(route));
    const shift = (peers.indexOf(route) - (peers.length - 1) / 2) * Math.min(APART, line.height / (peers.length + 1));
    const [clientX, brokerX] = isRight(route) ? [box.left, line.right] : [box.right, line.left];
    const brokerY = line.y + line.height / 2 + shift;
    // An arrow is straight if its entry lies beside the broker.
    const clientY = brokerY > entry.top + TIP && brokerY < entry.bottom - TIP ? brokerY : entry.y + entry.height / 2;
    const inMatrix = (x: number, y: number): [number, number] => [x - origin.x, y - origin.y];
    return [{ ...route, atClient: inMatrix(clientX, clientY), atBroker: inMatrix(brokerX, brokerY) }];
  });
}

function ArrowShape({ arrow: { client, board, atClient, atBroker } }: { arrow: Arrow }): JSX.Element {
  const [[x0, y0], [x1, y1]] = client.reads ? [atBroker, atClient] : [atClient, atBroker];
  const sign = Math.sign(x1 - x0);
  const tip = sign * TIP;
  const [from, to] = [x0 + 2 * sign, x1 - 2 * sign];
  const isBroken = client.flow === 'broken';
  const [begin, end] = [client.reads && isBroken ? from + tip : from, client.reads && isBroken ? to : to - tip];
  const middle = (begin + end) / 2;
  const half = TIP / 2;
  const cross = `M${client.reads ? from : to - tip} ${atBroker[1] - half}l${tip} ${TIP}m0 ${-TIP}l${-tip} ${TIP}`;
  return (
    <g class={classes(client.flow, client.reads && 'reads')} data-route={`${client.node} ${board}`}>
      <path class="shaft" d={`M${begin} ${y0}C${middle} ${y0} ${middle} ${y1} ${end} ${y1}`} />
      {isBroken ? <path d={cross} /> : <path class="point" d={`M${to - tip} ${y1 - half}v${TIP}L${to} ${y1}z`} />}
    </g>
  );
}

/** It must be a child of the matrix, and covers the matrix. */
export function Routes({ routes }: { routes: Route[] }): JSX.Element {
  const canvas = useRef<SVGSVGElement>(null);
  const [arrows, setArrows] = useState<Arrow[]>([]);
  useLayoutEffect(() => {
    const matrix = canvas.current?.parentElement;
    if (!matrix) return undefined;
    const measure = () => setArrows(arrowsIn(matrix, routes.filter(({ client }) => client.flow)));
    measure();
    const observer = new ResizeObserver(measure);
    for (const box of [matrix, ...matrix.querySelectorAll('[data-broker]')]) observer.observe(box);
    return () => observer.disconnect();
  }, [routes]);
  return (
    <svg class="routes" ref={canvas} aria-hidden="true">
      {arrows.map((arrow) => <ArrowShape key={`${arrow.client.node} ${arrow.board}`} arrow={arrow} />)}
    </svg>
  );
}
