// Keeps the user's place in the page's address, so that a reload, Back and a link return to that place.
import { useLayoutEffect } from 'preact/hooks';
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
  useLayoutEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const write = () => {
      try {
        if (address !== undefined) history.replaceState(state, '', address);
      } catch {
        timer = setTimeout(write, RETRY_MS);
      }
    };
    write();
    return () => clearTimeout(timer);
  }, [address, state]);
}
