// The first screen: one question, a running cluster, the topics of the course and the longer lessons.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import './home.css';
import type { Engine } from '../engine/client.ts';
import type { Embedded } from '../engine/requests.ts';
import { useDocumentTitle } from '../stage/hooks.ts';
import { contentsOf, type Entry, lessonAddress } from './contents.ts';
import { LiveCluster } from './live_cluster.tsx';
import { SaveSheet } from './save_sheet.tsx';
import { save, savedOf } from './saved.ts';
import { TEXTS } from './texts.ts';

/** The first screen asks the question of this topic. */
const OPENING_TOPIC = '103-when-the-leader-dies';

function stateOf(entry: Entry): string {
  const saved = savedOf(entry);
  return !saved ? TEXTS.minutes(entry.minutes) : saved.isFinished ? TEXTS.done : TEXTS.begun;
}

function Cards({ entries, kind }: { entries: Entry[]; kind: 'topics' | 'longer' }): JSX.Element {
  return (
    <ol class={`home-cards ${kind}`}>
      {entries.map((entry) => (
        <li key={entry.name}>
          <a href={lessonAddress(entry)}>
            <i>{entry.number}</i>
            <b>{entry.title}</b>
            <span>{stateOf(entry)}</span>
          </a>
        </li>
      ))}
    </ol>
  );
}

export function Home({ engine, embedded }: { engine: Engine; embedded: Embedded }): JSX.Element {
  useDocumentTitle(TEXTS.homeTitle);
  const contents = contentsOf(embedded);
  const opening = contents.find(({ name }) => name === OPENING_TOPIC) ?? contents.at(0);
  const [own, others] = [contents.filter((one) => one.own), contents.filter((one) => !one.own)];
  const [task, setTask] = useState<'save' | 'forget'>();
  const forget = () => {
    if (task === 'forget') for (const entry of contents) save(entry);
    setTask(task === 'forget' ? undefined : 'forget');
  };
  return (
    <main class="home">
      <header class="home-opening">
        <p class="home-brand">{TEXTS.product}</p>
        <h1>{opening?.title ?? TEXTS.playground}</h1>
        <p class="home-lead">{TEXTS.lead}</p>
        <div class="home-actions">
          {opening && <a class="btn go" href={lessonAddress(opening, true)}>{TEXTS.crashLeader}</a>}
          <a class="btn" href="#new">{TEXTS.breakIt}</a>
        </div>
      </header>
      {own.length > 0 && <><h2>{TEXTS.own}</h2><Cards kind="topics" entries={own} /></>}
      {opening && <LiveCluster engine={engine} embedded={embedded} scenario={opening.text} />}
      <h2>{TEXTS.course}</h2>
      <p class="home-lead">{TEXTS.courseLead}</p>
      <Cards kind="topics" entries={others.filter(({ isTopic }) => isTopic)} />
      {contents.some(savedOf) && (
        <div class="popup-actions">
          <button class="btn go" onClick={() => setTask('save')}>{TEXTS.saveSheet}</button>
          <button class="btn" onClick={forget}>{task === 'forget' ? TEXTS.forgetForGood : TEXTS.forget}</button>
        </div>
      )}
      {task === 'save' && <SaveSheet engine={engine} lessons={contents} onClose={() => setTask(undefined)} />}
      <h2>{TEXTS.longer}</h2>
      <p class="home-lead">{TEXTS.longerLead}</p>
      <Cards kind="longer" entries={others.filter(({ isTopic }) => !isTopic)} />
      <footer class="home-closing">
        <div><h2>{TEXTS.playground}</h2><p>{TEXTS.playgroundLead}</p></div>
        <a class="btn" href="#new">{TEXTS.openPlayground}</a>
      </footer>
    </main>
  );
}
