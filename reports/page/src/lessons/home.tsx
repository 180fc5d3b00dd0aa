// The first screen: one question, a running cluster, the topics of the course and the longer lessons.
import type { JSX } from 'preact';
import { useReducer, useState } from 'preact/hooks';
import './home.css';
import type { Engine } from '../engine/client.ts';
import type { Embedded } from '../engine/requests.ts';
import { HOME } from '../playground/unrunnable.tsx';
import { useDocumentTitle } from '../stage/hooks.ts';
import { LanguageContext } from '../stage/language.ts';
import { Popup } from '../stage/popup.tsx';
import { contentsOf, type Entry, lessonAddress, titleOf } from './contents.ts';
import { textsIn } from './korean.ts';
import { chosenLanguage, useDocumentLanguage } from './language.ts';
import { LanguageLinks } from './language_links.tsx';
import { LiveCluster } from './live_cluster.tsx';
import { SaveSheet } from './save_sheet.tsx';
import { forgetAnswers, savedOf, useOtherTabs } from './saved.ts';
import { type Texts, TextsContext, useTexts } from './texts.ts';
import { type Term, termsIn } from './vocabulary.ts';

/** The first screen asks the question of this topic. */
const OPENING_TOPIC = '103-when-the-leader-dies';

function stateOf(texts: Texts, entry: Entry): string {
  const saved = savedOf(entry);
  return !saved ? texts.minutes(entry.minutes) : saved.isFinished ? texts.done : texts.begun;
}

interface CardsProps {
  entries: Entry[];
  /** Those among them that extend an entry are listed under that entry. */
  deeper?: Entry[];
  kind: 'topics' | 'longer';
  terms: Term[];
}

function Cards({ entries, deeper = [], kind, terms }: CardsProps): JSX.Element {
  const texts = useTexts();
  const nameOf = (id: string) => terms.find((term) => term.id === id)?.name ?? id;
  return (
    <ol class={`home-cards ${kind}`}>
      {entries.map((entry) => (
        <li key={entry.name}>
          <a href={lessonAddress(entry)}>
            {entry.number && <i>{entry.number}</i>}
            <div><b>{titleOf(entry)}</b> <small>{entry.covers.map(nameOf).join(' · ')}</small></div>
            <span>{stateOf(texts, entry)}</span>
          </a>
          {deeper.filter(({ topic }) => topic === entry.name).map((lesson) => (
            <a key={lesson.name} class="home-deeper" href={lessonAddress(lesson)}>
              <span>{texts.deeper}</span>
              <cite>{titleOf(lesson)}</cite>
            </a>
          ))}
        </li>
      ))}
    </ol>
  );
}

interface HomeProps {
  engine: Engine;
  embedded: Embedded;
}

function Course({ engine, embedded, language }: HomeProps & { language: string }): JSX.Element {
  const texts = useTexts();
  useDocumentTitle(texts.homeTitle);
  const contents = contentsOf(embedded);
  const opening = contents.find(({ name }) => name === OPENING_TOPIC) ?? contents.at(0);
  const [own, others] = [contents.filter((one) => one.own), contents.filter((one) => !one.own)];
  const first = others.find(({ isTopic }) => isTopic);
  const [task, setTask] = useState<'save' | 'forget'>();
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useOtherTabs(() => redraw(0));
  const close = () => setTask(undefined);
  const forget = () => {
    contents.forEach(forgetAnswers);
    close();
  };
  const terms = termsIn(language, embedded.catalogue.terms);
  return (
    <main class="home">
      <header class="home-opening">
        <p class="home-brand">{texts.product} <LanguageLinks entries={contents} current={language} address={HOME} /></p>
        <h1>{opening ? titleOf(opening) : texts.playground}</h1>
        <p class="home-lead">{texts.lead}</p>
        <div class="home-actions">
          {opening && <a class="btn go" href={lessonAddress(opening, true)}>{texts.crashLeader}</a>}
          <a class="btn" href="#new">{texts.breakIt}</a>
        </div>
        {first && <p class="home-start"><a href={lessonAddress(first)}>{texts.startCourse}</a></p>}
      </header>
      {own.length > 0 && <h2>{texts.own}</h2>}
      {own.length > 0 && <Cards kind="topics" entries={own} deeper={contents} terms={terms} />}
      <LiveCluster engine={engine} embedded={embedded} language={language} />
      <h2>{texts.course}</h2>
      <p class="home-lead">{texts.courseLead}</p>
      <Cards kind="topics" entries={others.filter(({ isTopic }) => isTopic)} deeper={contents} terms={terms} />
      {contents.some(savedOf) && (
        <div class="popup-actions">
          <button class="btn go" onClick={() => setTask('save')}>{texts.saveSheet}</button>
          <button class="btn" onClick={() => setTask('forget')}>{texts.forget}</button>
        </div>
      )}
      {task === 'save' && <SaveSheet engine={engine} lessons={contents} onClose={close} />}
      {task === 'forget' && (
        <Popup label={texts.forget} onClose={close}>
          <p>{texts.forgetAbout}</p>
          <div class="popup-actions">
            <button class="btn go" onClick={close}>{texts.cancel}</button>
            <button class="btn" onClick={forget}>{texts.forgetForGood}</button>
          </div>
        </Popup>
      )}
      <h2>{texts.longer}</h2>
      <p class="home-lead">{texts.longerLead}</p>
      <Cards kind="longer" entries={others.filter(({ isTopic }) => !isTopic)} terms={terms} />
      <footer class="home-closing">
        <div><h2>{texts.playground}</h2><p>{texts.playgroundLead}</p></div>
        <a class="btn" href="#new">{texts.openPlayground}</a>
      </footer>
    </main>
  );
}

export function Home(props: HomeProps): JSX.Element {
  const chosen = chosenLanguage();
  const isKnown = props.embedded.lessons.some((one) => one.translations?.some(({ language }) => language === chosen));
  const language = isKnown ? chosen : 'en';
  useDocumentLanguage(language);
  return (
    <TextsContext.Provider value={textsIn(language)}>
      <LanguageContext.Provider value={language}><Course {...props} language={language} /></LanguageContext.Provider>
    </TextsContext.Provider>
  );
}
