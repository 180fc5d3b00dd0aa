// Chooses the view by the address: #s=SCENARIO, #library=NAME, #new and #opening open the playground, #lesson=NAME
// opens a lesson, and any other address opens the first screen. Further members of the address name the place.
import type { JSX } from 'preact';
import { useEffect, useErrorBoundary, useLayoutEffect, useState } from 'preact/hooks';
import type { Engine } from '../engine/client.ts';
import type { Embedded, EmbeddedScenario } from '../engine/requests.ts';
import { Home } from '../lessons/home.tsx';
import { LessonView } from '../lessons/lesson_view.tsx';
import { type Decoded, decodeScenario } from './address.ts';
import { Playground } from './playground.tsx';
import { valueAt } from './scenario_text.ts';
import { STARTER } from './starter.ts';
import { FreshStart, Unrunnable } from './unrunnable.tsx';

interface RoutesProps {
  engine: Engine;
  embedded: Embedded;
}

interface ViewProps extends RoutesProps {
  address: URLSearchParams;
  hasMore: boolean;
  onMore: (hasMore: boolean) => void;
}

function BadLink({ problem }: { problem: string }): JSX.Element {
  return <Unrunnable title={problem}><div class="popup-actions"><FreshStart /></div></Unrunnable>;
}

function Link({ code, ...props }: ViewProps & { code: string }): JSX.Element {
  const { engine, embedded, address } = props;
  const [decoded, setDecoded] = useState<Decoded[]>();
  useEffect(() => {
    const codes = [code, ...address.getAll('draft')];
    void Promise.all(codes.map((one) => decodeScenario(one, embedded.catalogue.limits.text_bytes))).then(setDecoded);
  }, [code]);
  if (!decoded) return <Unrunnable title="Running the scenario…" />;
  const [scenario, draft] = [decoded[0], decoded.at(1)];
  if ('problem' in scenario) return <BadLink problem={scenario.problem} />;
  const { text } = scenario;
  if (valueAt(text, ['lesson', 'questions']) !== undefined) {
    const lessons = [{ name: 'shared', title: String(valueAt(text, ['title']) ?? ''), text, own: true as const }];
    const source = `#s=${code}`;
    return <LessonView {...{ engine, address, source }} embedded={{ ...embedded, lessons }} name="shared" />;
  }
  const keptDraft = draft && 'text' in draft ? draft.text : undefined;
  return <Playground {...props} {...{ text, keptDraft }} name="playground" />;
}

function viewOf(props: ViewProps): JSX.Element {
  const { engine, embedded, address } = props;
  const open = ({ name, text }: EmbeddedScenario, source: string) =>
    <Playground {...props} {...{ name, text, source }} />;
  const isEmpty = address.toString() === '';
  const code = address.get('s');
  if (code !== null) return <Link {...props} code={code} />;
  if (address.has('library')) {
    const scenario = embedded.library.find(({ name }) => name === address.get('library'));
    return scenario ? open(scenario, `#library=${encodeURIComponent(scenario.name)}`)
      : <BadLink problem="The library of this page has no scenario with that name." />;
  }
  if (embedded.opening && (isEmpty || address.has('opening'))) return open(embedded.opening, '#opening');
  const own = embedded.lessons.filter((one) => one.own);
  const name = isEmpty && own.length === 1 ? own[0].name : address.get('lesson');
  if (name !== null) return <LessonView {...{ engine, embedded, address, name }} />;
  return address.has('new') ? open(STARTER, '#new') : <Home engine={engine} embedded={embedded} />;
}

function Guarded({ children }: { children: JSX.Element }): JSX.Element {
  const [error] = useErrorBoundary((cause) => console.error(cause));
  return error ? <BadLink problem="The page failed to show this run. This is a bug in Fencepost." /> : children;
}

const presentAddress = () => new URLSearchParams(location.hash.slice(1));

export function Routes(props: RoutesProps): JSX.Element {
  // The views rewrite the address without an event, so the same address can be visited twice in a row.
  const [{ address, visit }, setAddress] = useState({ address: presentAddress(), visit: 0 });
  const [hasMore, onMore] = useState(address.has('more'));
  useLayoutEffect(() => {
    const follow = () => {
      const next = presentAddress();
      setAddress((now) => ({ address: next, visit: now.visit + 1 }));
      // The choice outlives a scenario, unless the address names a place.
      if (next.has('more') || next.has('nth')) onMore(next.has('more'));
    };
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return <Guarded key={visit}>{viewOf({ ...props, address, hasMore, onMore })}</Guarded>;
}
