import type { ComponentChildren, JSX } from 'preact';
import { Header } from '../stage/header.tsx';
import { useDocumentTitle } from '../stage/hooks.ts';
import { useSay } from '../stage/language.ts';

export const HOME = '#home';

/** The page while there is no run to show: a message, and a way to go on. */
export function Unrunnable({ title, children }: { title: string; children?: ComponentChildren }): JSX.Element {
  useDocumentTitle('Fencepost playground');
  const say = useSay();
  return (
    <div class="shell">
      <Header home={HOME} heading={say('Playground')} />
      <main class="unrunnable">
        <h2 aria-live="polite">{say(title)}</h2>
        {children}
      </main>
    </div>
  );
}

export function FreshStart(): JSX.Element {
  const say = useSay();
  return <a class="btn go" href="#new">{say('Start with a healthy cluster')}</a>;
}
