// The Korean of free play. These tests need no browser.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { WORDS } from '../../reports/page/src/korean/grammar.ts';
import { TABLES, translate } from '../../reports/page/src/korean/translate.ts';
import { expect, ROOT, test } from './fixture.ts';
import { textsOfSeed } from './free_play_texts.ts';

const MARK = ' (영어)';
const korean = (english: string) => translate(english, 'ko').text;
const LEADS_TO_ENGLISH = new Set(['More', 'More…', 'Compare', 'Compare your own change', 'The measurement in words']);
const untranslated = (texts: string[]) =>
  [...new Set(texts)].filter((text) => korean(text).includes(MARK) && !LEADS_TO_ENGLISH.has(text));
const matchesIn = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((match) => match[1]);
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

test('drawn runs of free play, and what helps in them, have no English text', () => {
  const texts = Array.from({ length: 75 }, (_, seed) => textsOfSeed(seed, seed % 11 === 0));
  expect(texts.filter((some) => some.length === 0)).toHaveLength(0);
  expect(texts.flat().filter((text) => text.startsWith('The price: '))).not.toHaveLength(0);
  expect(untranslated(texts.flat())).toEqual([]);
});

test('the fixed texts of the controls have a pattern', () => {
  const source = ['stage', 'playground'].map((folder) => `reports/page/src/${folder}`)
    .flatMap((folder) => readdirSync(join(ROOT, folder)).map((name) => read(`${folder}/${name}`))).join('\n');
  const said = matchesIn(source, /\bsay\(([^()`]*)\)/g).flatMap((words) => matchesIn(words, /'([^']+)'/g));
  const offered = matchesIn(read('reports/page/src/playground/fault_menu.tsx'), /(?:title|note): '([^']+)'/g);
  expect(said).toContain('Write a record');
  expect(offered).toContain('Cut off for 20 s');
  expect(untranslated([
    ...said, ...offered, 'Break b1', 'Break zookeeper', 'Break rack osaka', 'Break the link between b1 and p1',
    'Fault added at 10.000 s', 'Fault moved to 3.500 s', 'Fault removed', 'Record written at 10.001 s', 'move to 4.2 s',
    'What will happen now? Press Play or Next to find out.', 'Press Play or Next to follow the record.',
    'The run now goes on without the fault.', 'The old story and expectations were removed.', 'The run restarted',
    'Only the timing differs from your run.', 'Press Play or Next to watch it.', 'Show the result', 'Skip 6.2 s',
    'Skip ahead', 'Resume b1', 'Restart r1', 'Crash the leader', 'Crash the controller', 'Outage', 'Data loss',
    'Trouble', 'Break something. Choose a broker in the picture.', 'Break something. Choose a broker or a consumer.',
    'Trying what helps…', 'Trying other moments…', 'What helps', 'with the change', 'Copy', 'Copied', 'Partition',
    'Each change was tried at 12 moments, so its range can differ.', 'end of the run', 'Cluster', 'Select it to copy',
  ])).toEqual([]);
});

test('a lesson has the same title in free play', () => {
  const titleOf = (name: string) => matchesIn(read(`scenarios/lessons/${name}`), /"title": "(.*?)"/g)[0];
  for (const name of readdirSync(join(ROOT, 'scenarios/lessons')).filter((one) => one.endsWith('.ko.jsonc'))) {
    expect(korean(titleOf(name.replace('.ko.jsonc', '.json')))).toBe(titleOf(name));
  }
});

test('values keep their roles, and particles fit them', () => {
  const samples = {
    'b1 crashes.': 'b1이 다운됩니다.',
    'b2, the controller and the leader of t-0, crashes.': '컨트롤러, t-0의 리더인 b2가 다운됩니다.',
    'b1 crashes': 'b1 다운',
    'b3 copies records C to E from b2.': 'b3가 b2에서 레코드 C~E를 복제합니다.',
    'b2 appends record M to its log.': 'b2가 레코드 M을 로그에 기록합니다.',
    'It drops three uncommitted records.': '커밋되지 않은 레코드 3개를 버립니다.',
    'b2 is fenced, so the controller elects b1 as leader.': 'b2가 펜싱되었기 때문에 컨트롤러가 b1을 리더로 선출합니다.',
    'b3 leaves the ISR of t-0, because it is down.': 'b3가 다운되었기 때문에 t-0의 ISR에서 빠집니다.',
    'c1 and c3 vote for c2 in epoch 4.': 'epoch 4에서 c1, c3가 c2에 투표합니다.',
    'b2 commits record A, which 2 of 3 replicas have: its high watermark moves to 3.':
      'b2가 레코드 A(레플리카 3개 중 2개에 있음)를 커밋해 하이 워터마크가 3으로 올라갑니다.',
    'Writes stopped for 6.2 s from 8.0 s on, during the crash of b2 and the cut between b1 and {b3, p1}.':
      '쓰기가 8.0초부터 6.2초 동안 중단되었습니다 (당시 상황: b2 다운, b1 ↔ (b3, p1) 연결 끊김).',
    'The price: each write waits for the followers; writes stopped: 5.6 s instead of 3.4 s.':
      '대가: 쓰기마다 팔로워를 기다림, 쓰기 중단 시간: 3.4초 → 5.6초.',
    More: '더 보기 (영어)',
  };
  expect(Object.keys(samples).map(korean)).toEqual(Object.values(samples));
});

test('what has no pattern stays English, with one mark for adjacent sentences', () => {
  expect(korean('It crashes. Nobody knows why. b1 crashes. So what?'))
    .toBe(`It crashes. Nobody knows why.${MARK} b1이 다운됩니다. So what?${MARK}`);
  for (const text of ['constructor', 'Break everything', 'b1 crashes rarely.', 'b1, '.repeat(50_000).trim()]) {
    expect(korean(text)).toBe(text + MARK);
  }
  for (const text of ['', 'b1이 다운됩니다.', `So what?${MARK}`]) expect(korean(text)).toBe(text);
  expect(translate('b1 crashes.', 'en', 'crashes')).toEqual({ text: 'b1 crashes.', stress: 'crashes' });
});

test('the stress is a part of the translated sentence', () => {
  const stressOf = (english: string, stress: string) => translate(english, 'ko', stress).stress;
  expect(stressOf('b1 crashes. Its disk keeps its data.', 'crashes')).toBe('다운됩니다');
  expect(stressOf('The run ends. All servers run.', 'All servers run.')).toBe('모든 서버가 실행 중입니다.');
  expect(stressOf('b1 melts.', 'melts')).toBe('melts');
  expect(stressOf('b1 crashes.', '')).toBe('');
});

test('each Korean pattern takes exactly the values of its English pattern', () => {
  const misfits = Object.values(TABLES).flatMap((table) => Object.entries(table)).filter(([english, text]) => {
    const kinds = matchesIn(english, /\{(\w+)[?+]?\}/g);
    const taken = matchesIn(text, /\{(\d?)\}/g).map((place, i) => (place ? Number(place) : i));
    return taken.sort().join() !== [...kinds.keys()].join() || ![1, 3].includes(text.split('*').length)
      || kinds.some((kind) => (kind in TABLES) === (kind in WORDS));
  });
  expect(misfits).toEqual([]);
});
