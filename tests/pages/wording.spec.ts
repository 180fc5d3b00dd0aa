// The labels of the picture in each language and with each layer. These tests need no browser.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunData } from '../../reports/page/src/data.ts';
import { KOREAN } from '../../reports/page/src/picture/korean.ts';
import { boardAt, boardNames, frameAt, REPLICA_STATES, serverAt } from '../../reports/page/src/picture/scene.ts';
import { type Layer, LAYERS } from '../../reports/page/src/picture/wording.ts';
import { expect, ROOT, test, writeReport } from './fixture.ts';

const matchesIn = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((match) => match[1]);
const sourcesOf = (folder: string) =>
  readdirSync(join(ROOT, folder)).map((name) => readFileSync(join(ROOT, folder, name), 'utf8')).join('\n');

test('each kind of label has a Korean pattern that takes only its values, and no pattern is left over', () => {
  const kinds = new Set([
    ...matchesIn(sourcesOf('reports/scene'),
      /(?:Label(?: \w+)?|(?:asides|marks|alarms|losses)\.emplace_back)\(\s*"([^"]+)"/g),
    ...matchesIn(sourcesOf('reports/page/src/picture'), /say\(sight, '([^']+)'/g),
    ...matchesIn(readFileSync(join(ROOT, 'reports/text/loss_words.cpp'), 'utf8'), /return \{"([^"]+)"/g),
    ...REPLICA_STATES,
    'stored', 'open', 'disk', 'twice', 'failed', 'lost', 'cut', 'slow', // the looks of cells and links
  ]);
  expect(Object.keys(KOREAN).sort()).toEqual([...kinds].sort());
  for (const kind of kinds) {
    // A value right after a letter is the ending of an English plural.
    const needed = matchesIn(kind, /([a-z]?)\{\}/g).flatMap((letter, i) => (letter ? [] : [i]));
    const taken = matchesIn(KOREAN[kind], /\{(\d?)\}/g).map((place, i) => (place ? Number(place) : i));
    expect(taken.sort(), kind).toEqual(needed);
  }
});

/** Every text that the picture of the run can show, one on each line. */
function textsOf(data: RunData, layers: readonly Layer[], language = 'en'): string {
  const scene = { ...data.scene, wording: { language, layers } };
  const parts = data.moments.flatMap((_, moment) => [
    frameAt(scene, moment),
    ...[...boardNames(scene).keys()].map((board) => boardAt(scene, board, moment)),
    ...[...data.nodes.keys()].map((node) => serverAt(scene, node, moment)),
  ]);
  return [...new Set(matchesIn(JSON.stringify(parts), /"([^"]*)"/g))].join('\n');
}

test('each epoch has its full name, and each layer hides its own labels', () => {
  const runs = ['zombie-controller', 'quorum-leader-cut-off'].map((name) => writeReport(name).data);
  const textsWith = (layers: readonly Layer[]) => runs.map((data) => textsOf(data, layers)).join('\n');
  const epochsWith = (layers: readonly Layer[]) =>
    [...new Set(matchesIn(textsWith(layers), /(\w*) ?epoch \d/g))].sort();
  expect(epochsWith(LAYERS)).toEqual(['controller', 'leader', 'quorum']);
  expect(epochsWith(['epochs'])).toEqual(['controller', 'leader', 'quorum']);
  expect(epochsWith(['controller-epochs'])).toEqual(['controller', 'quorum']);
  expect(epochsWith([])).toEqual([]);
  expect(textsWith([])).toContain('Vote for me? My log ends at');
  for (const [layer, words] of [['isr', 'ISR'], ['fetches', 'Fetch'], ['watermarks', 'high watermark']] as const) {
    expect(textsWith([layer])).toContain(words);
    expect(textsWith(LAYERS.filter((other) => other !== layer))).not.toContain(words);
  }
});

test('a name is not translated, even if it is also the kind of a label', () => {
  const { data } = writeReport({
    cluster: { brokers: 1, topics: { t: [[1]] } }, clients: [{ consumer: 'reader' }],
    faults: [{ at: '1s', cut: [['reader'], ['b1']] }], until: '2s',
  });
  expect(textsOf(data, LAYERS, 'ko')).toContain('reader, b1 사이 끊김');
});

test('a race for /controller shows the distances to ZooKeeper and its refusal, and a timer its tick', () => {
  const textsOfTopic = (name: string) => textsOf(writeReport(`scenarios/lessons/${name}.json`).data, ['sessions']);
  const race = textsOfTopic('102-electing-the-controller');
  expect(matchesIn(race, /(\d+ ms from .*)/g).sort()).toEqual(['10 ms from ZooKeeper', '16 ms from ZooKeeper']);
  expect(race).toContain('Refused: /controller exists');
  expect(textsOfTopic('104-two-controllers')).toContain("6 s, then ZooKeeper's next check");
});
