import type { JSX } from 'preact';

const TABS = ['story', 'events', 'invariants'] as const;
export type Tab = (typeof TABS)[number];

interface TabsProps {
  tab: Tab;
  names: string[];
  onTab: (tab: Tab) => void;
}

/** The tabs are one stop for the Tab key, and the arrow keys go from one tab to the next. */
export function Tabs({ tab, names, onTab }: TabsProps): JSX.Element {
  const pressed = (event: KeyboardEvent) => {
    const by = event.key === 'ArrowRight' ? 1 : event.key === 'ArrowLeft' ? -1 : 0;
    if (by === 0) return;
    event.preventDefault();
    const next = TABS[(TABS.indexOf(tab) + by + TABS.length) % TABS.length];
    onTab(next);
    document.getElementById(`tab-${next}`)?.focus();
  };
  return (
    <div role="tablist" aria-label="Lists" class="tabs" onKeyDown={pressed}>
      {TABS.map((id, i) => (
        <button key={id} role="tab" id={`tab-${id}`} aria-selected={tab === id} aria-controls="list"
          tabIndex={tab === id ? 0 : -1} onClick={() => onTab(id)}>{names[i]}</button>
      ))}
    </div>
  );
}
