// The proof of every answer draws what its expectation names. LESSON_PICTURES=1 keeps a screenshot of each
// question and each proof.
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { expect, picturePath, test, writePlayground } from './fixture.ts';
import {
  advance, goOn, holdPlayback, type LessonFile, LESSONS, linkTo, passTerms, type Question, rightAnswer,
} from './lesson_files.ts';
import { curtain, sentence } from './stage.ts';

const wordsOf = (text: string): string[] => text.match(/[\w-]+/g) ?? [];

/** Reads the names from the text of the lesson's file, so the result does not depend on the engine. */
function namesIn({ clients = [] }: LessonFile, { predict, choices, answer }: Question) {
  const rows = JSON.stringify(predict ?? choices?.[answer as string]).replaceAll('"?"', JSON.stringify(answer));
  const words = wordsOf(rows);
  const clientOf = (word: string) => clients.find(({ producer, consumer }) => word === (producer ?? consumer));
  const nodes = words.filter((word) => /^[bc]\d$/.test(word) || clientOf(word));
  const partitions = [
    ...words.filter((word) => /-\d+$/.test(word) && !clientOf(word)),
    ...words.flatMap((word) => clientOf(word) ?? []).map(({ topic }) => `${topic}-0`),
  ];
  return { nodes, partitions: partitions.slice(0, 1) };
}

/** Runs in the page. Returns the selectors that match nothing within the visible part of the picture. */
function findUndrawn(selectors: string[]): string[] {
  const outer = document.querySelector('.view-picture')?.getBoundingClientRect();
  return selectors.filter((selector) => ![...document.querySelectorAll(`.view-picture ${selector}`)].some((one) => {
    const { top, height } = one.getBoundingClientRect();
    return outer && height > 0 && top + height / 2 > outer.top && top + height / 2 < outer.bottom;
  }));
}

async function expectProof(page: Page, name: string, file: LessonFile, question: Question): Promise<void> {
  const proof = question.show?.steps?.findIndex(({ at, when }) => !at && !when)
    ?? await page.locator('.calm-beats i').count() - 1;
  for (let beat = 1; beat <= proof; beat++) {
    await page.keyboard.press('ArrowRight');
    await expect(page.locator('.calm-beats .seen')).toHaveCount(beat + 1);
  }
  const { nodes, partitions } = namesIn(file, question);
  const selectors = [
    ...partitions.map((one) => `[data-partition="${one}"]`), ...nodes.map((one) => `[data-node="${one}"]`),
  ];
  const faults = await page.evaluate(findUndrawn, selectors);
  const headline = await sentence(page).innerText();
  const names = [...nodes, ...partitions];
  if (names.length > 0 && !wordsOf(headline).some((word) => names.includes(word))) faults.push(headline);
  if (process.env.LESSON_PICTURES) await page.screenshot({ path: picturePath(`proof-${name}-${question.id}`) });
  expect.soft(faults, `${name}, ${question.id}`).toEqual([]);
}

async function expectProofs(page: Page, name: string, address: string, file: LessonFile): Promise<void> {
  const questions = [...file.lesson.questions, ...file.lesson.switch.questions];
  await page.goto(writePlayground().url + address);
  await passTerms(page);
  await expect(curtain(page)).toContainText('The situation');
  for (let asked = 0, proved = 0; proved < questions.length;) {
    const tag = await page.locator('.panel-tag').innerText();
    if (tag.startsWith('Predict')) {
      const picture = picturePath(`question-${name}-${questions[asked].id}`);
      if (process.env.LESSON_PICTURES) await page.screenshot({ path: picture });
      await advance(page, await rightAnswer(page, questions[asked++]));
      continue;
    }
    if (/^[✔✖]/.test(tag)) await expectProof(page, name, file, questions[proved++]);
    if (proved < questions.length) await goOn(page);
  }
}

function withoutDirections(number: string): LessonFile {
  const [{ path }] = LESSONS.filter(({ name }) => name.startsWith(`${number}-`));
  const isDirection = (key: string) => key === 'show' || key === 'picture';
  return JSON.parse(readFileSync(path, 'utf8'), (key, value: unknown) =>
    (isDirection(key) ? undefined : value)) as LessonFile;
}

test.beforeEach(async ({ page }) => {
  await holdPlayback(page);
  await page.emulateMedia({ reducedMotion: 'reduce' });
});

test('every answer of every lesson draws the partition and the nodes of its expectation', async ({ page }) => {
  test.slow();
  for (const file of LESSONS) await expectProofs(page, file.name, `#lesson=${file.name}`, file);
});

test("a teacher's lesson draws them without any direction", async ({ page }) => {
  for (const number of ['03', '04', '13', '100', '111']) {
    const file = withoutDirections(number);
    await expectProofs(page, `own-${number}`, linkTo(JSON.stringify(file)), file);
  }
});

test('a teacher can name a partition as a subject', async ({ page }) => {
  const file = withoutDirections('03');
  file.lesson.show = { subjects: ['quiet-0'] };
  await page.goto(writePlayground().url + linkTo(JSON.stringify(file)));
  await expect(page.locator('[data-partition]')).toHaveAttribute('data-partition', 'quiet-0');
  await goOn(page);
  await expect(page.locator('[data-partition]')).toHaveAttribute('data-partition', 't-0');
});
