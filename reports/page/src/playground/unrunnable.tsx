import type { ComponentChildren, JSX } from 'preact';
import { Header } from '../stage/header.tsx';
import { useDocumentTitle } from '../stage/hooks.ts';

export const HOME = '#home';

/** The page while there is no run to show: a message, and a way to go on. */
export function Unrunnable({ title, children }: { title: string; children?: ComponentChildren }): JSX.Element {
  useDocumentTitle('Fencepost playground');
  return (
    <div class="shell">
      <Header home={HOME} heading="Playground" />
      <main class="unrunnable">
        <h2 aria-live="polite">{title}</h2>
        {children}
      </main>
    </div>
  );
}

export function FreshStart(): JSX.Element {
  return <a class="btn go" href="#new">Start with a healthy cluster</a>;
}
