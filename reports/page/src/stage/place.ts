// Keeps the user's place in the page's address, so that a reload, Back and a link return to that place.
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { ChosenView } from './views.tsx';

/** Browsers limit how often the address may change. */
const RETRY_MS = 1000;
const PICTURES = ['cluster', 'partition'] as const;

/** A member without a value is left out, and `true` gives only the name. */
export type Members = Record<string, string | number | boolean | undefined>;

/** Returns the members as in "&t=5&more". */
export function membersText(members: Members): string {
  return Object.entries(members).map(([name, value]) => (value === undefined || value === false ? ''
    : value === true ? `&${name}` : `&${name}=${encodeURIComponent(value)}`)).join('');
}

export function integerIn(address: URLSearchParams, name: string): number | undefined {
  return /^-?\d{1,12}$/.test(address.get(name) ?? '') ? Number(address.get(name)) : undefined;
}

export function membersOfView({ picture, hasCharts, pinned }: ChosenView): Members {
  return { view: picture, charts: hasCharts === undefined ? undefined : Number(hasCharts), log: pinned };
}

export function viewIn(address: URLSearchParams): ChosenView {
  return {
    picture: PICTURES.find((one) => one === address.get('view')),
    hasCharts: address.has('charts') ? address.get('charts') === '1' : undefined,
    pinned: address.get('log') ?? undefined,
  };
}

/** Rewrites the present entry of the history, without an event. A reload keeps `state` too, but a link does not. */
export function useAddress(address: string | undefined, state: unknown = null): void {
  // A link changes the address some time before its event arrives. A write in between would undo the click.
  const known = useRef(location.hash);
  useLayoutEffect(() => {
    const follow = () => (known.current = location.hash);
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  useLayoutEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const write = () => {
      if (address === undefined || location.hash !== known.current) return;
      try {
        history.replaceState(state, '', address);
        known.current = location.hash;
      } catch {
        timer = setTimeout(write, RETRY_MS);
      }
    };
    write();
    return () => clearTimeout(timer);
  }, [address, state]);
}
