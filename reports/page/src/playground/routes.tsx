// Chooses the view by the address: #s=SCENARIO&t=TIME, #library=NAME and #new open the playground, #lesson=NAME opens
// a lesson, and any other address opens the first screen.
import type { JSX } from 'preact';
import { useEffect, useErrorBoundary, useLayoutEffect, useState } from 'preact/hooks';
import type { Engine } from '../engine/client.ts';
import type { Embedded, EmbeddedScenario } from '../engine/requests.ts';
import { Home } from '../lessons/home.tsx';
import { LessonView } from '../lessons/lesson_view.tsx';
import { decodeScenario } from './address.ts';
import { Playground } from './playground.tsx';
import { valueAt } from './scenario_text.ts';
import { STARTER } from './starter.ts';
import { FreshStart, Unrunnable } from './unrunnable.tsx';

interface RoutesProps {
  engine: Engine;
  embedded: Embedded;
}

interface ViewProps extends RoutesProps {
  hasMore: boolean;
  onMore: (hasMore: boolean) => void;
}

function BadLink({ problem }: { problem: string }): JSX.Element {
  return <Unrunnable title={problem}><div class="popup-actions"><FreshStart /></div></Unrunnable>;
}

interface LinkProps extends ViewProps {
  code: string;
  t?: number;
  row: number;
}

function Link({ code, t, row, ...props }: LinkProps): JSX.Element {
  const { engine, embedded } = props;
  const [decoded, setDecoded] = useState<{ text: string } | { problem: string }>();
  useEffect(() => void decodeScenario(code, embedded.catalogue.limits.text_bytes).then(setDecoded), [code]);
  if (!decoded) return <Unrunnable title="Running the scenario…" />;
  if ('problem' in decoded) return <BadLink problem={decoded.problem} />;
  if (valueAt(decoded.text, ['lesson', 'questions']) !== undefined) {
    const title = String(valueAt(decoded.text, ['title']) ?? '');
    const lessons = [{ name: 'shared', title, text: decoded.text, own: true as const }];
    return <LessonView engine={engine} embedded={{ ...embedded, lessons }} name="shared" atQuestion={false} />;
  }
  return <Playground {...props} name="playground" first={{ text: decoded.text, t, row }} />;
}

function viewOf(hash: string, props: ViewProps): JSX.Element {
  const { engine, embedded } = props;
  const address = new URLSearchParams(hash.slice(1));
  const t = /^-?\d{1,12}$/.test(address.get('t') ?? '') ? Number(address.get('t')) : undefined;
  const open = ({ name, text }: EmbeddedScenario) => <Playground {...props} name={name} first={{ text, t }} />;
  const code = address.get('s');
  if (code !== null) return <Link {...props} {...{ code, t }} row={Number(address.get('row') ?? Infinity)} />;
  if (address.has('library')) {
    const scenario = embedded.library.find(({ name }) => name === address.get('library'));
    return scenario ? open(scenario) : <BadLink problem="The library of this page has no scenario with that name." />;
  }
  if (hash === '' && embedded.opening) return open(embedded.opening);
  const own = embedded.lessons.filter((one) => one.own);
  const lesson = hash === '' && own.length === 1 ? own[0].name : address.get('lesson');
  const atQuestion = address.has('question');
  if (lesson !== null) return <LessonView {...{ engine, embedded, atQuestion }} name={lesson} />;
  return address.has('new') ? open(STARTER) : <Home engine={engine} embedded={embedded} />;
}

function Guarded({ children }: { children: JSX.Element }): JSX.Element {
  const [error] = useErrorBoundary((cause) => console.error(cause));
  return error ? <BadLink problem="The page failed to show this run. This is a bug in Fencepost." /> : children;
}

export function Routes(props: RoutesProps): JSX.Element {
  // The playground rewrites the address without an event, so the same address can be visited twice in a row.
  const [{ hash, visit }, setAddress] = useState({ hash: location.hash, visit: 0 });
  const [hasMore, onMore] = useState(false);
  useLayoutEffect(() => {
    const follow = () => setAddress((now) => ({ hash: location.hash, visit: now.visit + 1 }));
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return <Guarded key={visit}>{viewOf(hash, { ...props, hasMore, onMore })}</Guarded>;
}
