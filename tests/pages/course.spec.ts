// Every screen of the first course, in both languages and in two sizes. LESSON_PICTURES=1 keeps a screenshot of each.
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { splitSettings } from '../../reports/page/src/lessons/settings_line.ts';
import type { Term } from '../../reports/page/src/lessons/vocabulary.ts';
import { glossaryIn, unexplainedIn } from './course_terms.ts';
import { expect, picturePath, test, writePlayground } from './fixture.ts';
import { labelFaults } from './label_faults.ts';
import {
  advance, controlsOf, goOn, gradeSheets, holdPlayback, passTerms, rightAnswer, type Shown, TOPICS,
} from './lesson_files.ts';
import { curtain, sentence } from './stage.ts';

const SIZES = [{ width: 1280, height: 720 }, { width: 390, height: 664 }];
const KOREAN_WORDS: Partial<Record<string, string>> = { yes: '예', no: '아니요', none: '없음' };
/** The words by which the picture would betray a layer. */
const LAYER_WORDS = {
  epochs: /(leader|리더) epoch/, 'controller-epochs': /epoch \d/, fetches: /Fetch/, isr: /ISR|lag limit/,
  sessions: /session|세션|\/brokers/, watches: /watch/, watermarks: /high watermark|워터마크/,
};

/** Runs in the page. Lists the subjects that are out of sight, and the texts around the picture that do not fit. */
function findStagingFaults(subjects: string[]): string[] {
  const faults: string[] = [];
  const picture = document.querySelector('.view-picture');
  const named = document.querySelector('.sentence')?.textContent.match(/\b[bcpr]\d\b/g) ?? [];
  for (const name of new Set([...subjects, ...named])) {
    const node = picture?.querySelector(`[data-node="${name}"]`);
    const inner = (node?.closest('.replica, .broker-line') ?? node)?.getBoundingClientRect();
    const outer = picture?.getBoundingClientRect();
    const isSeen = inner && outer && inner.height > 0 && inner.top >= outer.top - 1 && inner.bottom <= outer.bottom + 1;
    if (!isSeen) faults.push(`${name} is out of sight`);
  }
  for (const box of document.querySelectorAll('html, .btn, .panel-text, .sentence, .ending-measure p')) {
    const isCut = box.scrollWidth > box.clientWidth + 1 || box.scrollHeight > box.clientHeight + 1;
    if (isCut) faults.push(`"${box.textContent.slice(0, 40)}" overflows ${box.className || box.tagName}`);
  }
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node && innerWidth < 700; node = walker.nextNode()) {
    const [element, label] = [node.parentElement, node.textContent?.trim()];
    const size = element?.checkVisibility() && label ? parseFloat(getComputedStyle(element).fontSize) : Infinity;
    if (size < 11) faults.push(`"${label}" has ${size} px`);
  }
  const brokers = [...document.querySelectorAll<HTMLElement>(':is(.replica .card, .broker-card)[data-node]')];
  const names = brokers.map((one) => one.dataset.node ?? '');
  if (names.join() !== [...names].sort().join()) faults.push(`the order of the nodes is ${names.join()}`);
  const producer = picture?.querySelector('[data-node="p1"]')?.getBoundingClientRect();
  if (innerWidth > 700 && producer?.width && producer.x < innerWidth / 2) faults.push('the producer is on the left');
  const text = document.querySelector('.panel-text');
  if (text && text.clientWidth < innerWidth / 2) faults.push('the text of the panel is squeezed');
  return faults;
}

/** Checks the screen in the present size and then in the other one, which saves half of the resizing. */
async function expectClearScreen(page: Page, name: string, { subjects = [], layers }: Shown): Promise<void> {
  const sizes = page.viewportSize()?.width === SIZES[0].width ? SIZES : [...SIZES].reverse();
  for (const size of sizes) {
    if (size !== sizes[0]) await page.setViewportSize(size);
    const faults = await labelFaults(page, layers ? ['.top', '.cluster, .whole'] : ['.top', '.ending']);
    faults.push(...await page.evaluate(findStagingFaults, subjects));
    if (size === SIZES[0]) {
      const controls = await controlsOf(page);
      if (controls.length > 8) faults.push(`too many controls: ${controls.join(', ')}`);
      const drawn = await page.evaluate(() => document.querySelector<HTMLElement>('.view-picture')?.innerText ?? '');
      const isHollow = await page.locator('.view-picture .open').count() > 0;
      if (isHollow && !layers?.includes('watermarks')) faults.push('a record is hollow');
      for (const [layer, words] of Object.entries(LAYER_WORDS)) {
        const isWanted = layers?.some((one) => one === layer || `controller-${one}` === layer);
        if (!isWanted && words.test(drawn)) faults.push(`the layer ${layer} is drawn`);
      }
    }
    if (process.env.LESSON_PICTURES) await page.screenshot({ path: picturePath(`course-${size.width}-${name}`) });
    expect.soft(faults, `${name} at ${size.width} px`).toEqual([]);
  }
}

interface Walk {
  page: Page;
  language: string;
  glossary: Term[];
  /** The ids of the terms that the screens have explained so far. */
  known: string[];
}

async function expectOnlyKnownTerms({ page, glossary, known }: Walk, name: string): Promise<void> {
  expect.soft(unexplainedIn(await page.locator('.shell').innerText(), glossary, known), name).toEqual([]);
}

async function walkTopic(walk: Walk, { path, name, lesson }: (typeof TOPICS)[number]): Promise<void> {
  const { page, language, glossary, known } = walk;
  const file = path.replace(/json$/, 'ko.jsonc');
  const { texts } = JSON.parse(readFileSync(file, 'utf8')) as { texts: Partial<Record<string, string>> };
  const text = (key: string, english = '') => (language === 'ko' ? texts[key] ?? `no text ${key}` : english);
  const next = () => page.keyboard.press('ArrowRight');
  let count = 0;
  const pictureName = (key: string) => `${language}-${name.slice(0, 3)}-${String(count++).padStart(2, '0')}-${key}`;
  const visit = async (key: string, shown: Shown) => {
    await expect(sentence(page)).toHaveText(text(key, shown.headline));
    await expectOnlyKnownTerms(walk, `${name}, ${key}`);
    await expectClearScreen(page, pictureName(key), shown);
  };
  const visitTerms = async ({ introduces }: Shown = {}) => {
    if (!introduces) return;
    const meanings = introduces.map((id) => glossary.find((term) => term.id === id)?.meaning ?? 'no such term');
    await expect(page.locator('.new-terms dd')).toHaveText(meanings);
    known.push(...introduces);
    await expectOnlyKnownTerms(walk, `${name}, terms`);
    await expectClearScreen(page, pictureName('terms'), {});
    await next();
  };
  const visitSteps = async (prefix: string, shown: Shown) => {
    for (const [at, step] of (shown.steps ?? []).entries()) {
      await visit(`${prefix}steps.${at + 1}`, { ...shown, ...step });
      await next();
    }
  };
  for (const [prefix, part] of [['', lesson], ['switch.', lesson.switch]] as const) {
    const opening = { ...lesson.show, steps: [], ...part.show };
    await visitTerms(part.show);
    await visit(`${prefix}headline`, opening);
    await next();
    await visitSteps(prefix, opening);
    // Questions with the same curtain and headline are all asked before the first proof.
    for (const round of new Set(part.questions.map(({ show }) => show?.headline))) {
      const questions = part.questions.filter(({ show }) => show?.headline === round);
      for (const question of questions) {
        const { id, ask, answer, show } = question;
        const { words, settings } = splitSettings(text(`${id}.ask`, ask));
        await visitTerms(show);
        await expect(curtain(page)).toContainText(words + settings);
        await visit(`${id}.headline`, { ...opening, ...show });
        expect.soft(await page.locator('.view-picture').innerText(), `${name}, ${id}`)
          .not.toMatch(/expires in|next check/);
        const word = typeof answer === 'string' ? answer : '';
        const korean = KOREAN_WORDS[word] ?? texts[`${id}.choices[${word}]`];
        await advance(page, await rightAnswer(page, question, language === 'ko' ? korean : undefined));
      }
      for (const { id, because, show } of questions) {
        await expect(curtain(page)).toContainText(text(`${id}.because`, because));
        await visitSteps(`${id}.`, { ...opening, ...show });
      }
    }
  }
  await expect(page.locator('.ending h2')).toContainText(text('precisely', lesson.course?.precisely));
  await expect(page.getByRole('figure')).toContainText(text('measure.label', lesson.measure?.label));
  const [first, second] = await page.locator('.ending-measure b').allInnerTexts();
  expect(first).not.toBe(second);
  await expectOnlyKnownTerms(walk, `${name}, end`);
  await expectClearScreen(page, pictureName('end'), {});
  await page.locator('.calm-footer [aria-haspopup]').click();
  await expect(page.getByRole('dialog').locator('dt')).toHaveCount(known.length);
  await page.keyboard.press('Escape');
}

for (const language of ['en', 'ko']) {
  test(`every step of the course shows its headline and its subjects (${language})`, async ({ page }) => {
    test.setTimeout(1_200_000);
    await holdPlayback(page);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.goto(`${writePlayground().url}#lesson=100&lang=${language}`);
    const walk = { page, language, glossary: glossaryIn(language), known: [] };
    for (const topic of TOPICS) {
      if (topic !== TOPICS[0]) await page.locator('.calm-footer a').click();
      await walkTopic(walk, topic);
      const end = page.getByText(language === 'ko' ? '입문 과정 끝' : 'End of the course');
      await expect(end).toHaveCount(topic === TOPICS.at(-1) ? 1 : 0);
    }
    expect(await gradeSheets(page, 'Ada', '')).toMatchObject(TOPICS.map(({ name, lesson }) => (
      { lesson: name, first: lesson.questions.length + lesson.switch.questions.length, proved: true })));
  });
}

test('the question about the replicas draws no follower, and its answer draws all brokers', async ({ page }) => {
  await holdPlayback(page);
  await page.goto(`${writePlayground().url}#lesson=100&question`);
  await passTerms(page);
  await advance(page, curtain(page).getByRole('button', { name: '1, after A' }));
  await goOn(page);
  await expect(curtain(page)).toContainText('Which of them copy record C?');
  await expect(page.locator('.broker-card b')).toHaveText(['b1']);
  await advance(page, curtain(page).getByRole('button', { name: 'only b2' }));
  await expect(page.locator('.broker-card b')).toHaveText(['b1', 'b2', 'b3']);
});
