// The first screen and the lessons in the playground's page.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { expectClearPicture } from './drawn.ts';
import {
  expect, expectAccessible, expectNoSidewaysScroll, fencepost, picturePath, scenariosIn, scratchPath, test,
  writePlayground,
} from './fixture.ts';

interface Question {
  id: string;
  ask: string;
  answer: string | number | string[] | object[];
  because?: string;
  budget?: number;
}
interface LessonFile {
  title: string;
  lesson: { course?: object; questions: Question[]; switch: { questions: Question[] } };
}

const LESSONS = scenariosIn('scenarios/lessons').map((path) => ({
  name: basename(path, '.json'), ...(JSON.parse(readFileSync(path, 'utf8')) as LessonFile),
}));

const curtain = (page: Page) => page.getByRole('region', { name: 'Curtain' });
const button = (page: Page, name: string) => curtain(page).getByRole('button', { name, exact: true });
const clock = (page: Page) => page.locator('.sentence time');

async function open(page: Page, address: string): Promise<void> {
  await page.goto(writePlayground().url + address);
}

/** Waits until a click has led to another step. */
async function advance(page: Page, control: Locator): Promise<void> {
  const text = await page.locator('.panel-text').elementHandle();
  await control.click();
  await page.waitForFunction((before) => !before?.isConnected, text);
}

/** Saves the sheet, and returns what `lab grade` says about it. */
async function gradeSheet(page: Page, name: string, sentence: string): Promise<Record<string, unknown>> {
  await button(page, 'Save the sheet').click();
  await page.getByLabel('Your name').fill(name);
  await page.getByLabel('What did you believe').fill(sentence);
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  const path = scratchPath('sheet.json');
  await (await download).saveAs(path);
  const { status, stdout, stderr } = fencepost('lab', 'grade', path, '--format', 'json');
  expect([status, stderr]).toEqual([0, '']);
  return (JSON.parse(stdout) as { sheets: Record<string, unknown>[] }).sheets[0];
}

/** Prepares the right answer, and returns the button that gives it. */
async function rightAnswer(page: Page, { answer, budget }: Question): Promise<Locator> {
  if (typeof answer === 'string') return button(page, answer);
  if (typeof answer === 'number') {
    await page.getByLabel('Your answer').fill(String(answer));
  } else if (budget === undefined) {
    for (const name of answer as string[]) await curtain(page).getByRole('checkbox', { name }).check();
  } else {
    const words = (value: string | string[]) => [value].flat().join(', ').replace(/, (\w+)$/, ' and $1');
    const label = answer.map((fault) => Object.entries(fault as Record<string, string | string[]>)
      .map(([key, value]) => `${key} ${words(value)}`).join(', ')).join('; ');
    await button(page, 'Choose…').click();
    await page.getByRole('button', { name: label, exact: true }).click();
    return button(page, 'Check');
  }
  return button(page, 'Answer');
}

test('the first screen lists the course in order, and crashes the leader in one click', async ({ page }) => {
  await open(page, '');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('What happens when the leader dies?');
  const titles = (areTopics: boolean) =>
    LESSONS.filter(({ lesson }) => Boolean(lesson.course) === areTopics).map(({ title }) => title);
  await expect(page.locator('.topics b')).toHaveText(titles(true));
  await expect(page.locator('.longer b')).toHaveText(titles(false));
  await expect(page.locator('.live .cluster')).toContainText('b2');
  await expect(page.getByRole('link', { name: 'Break a cluster yourself' })).toBeInViewport();
  await expectAccessible(page);
  await page.screenshot({ path: picturePath('home'), fullPage: true });
  await page.getByRole('link', { name: 'Crash the leader' }).click();
  await expect(page.locator('.sentence')).toContainText(/8\.000 s.*b2.*crashes/);
  await expect(curtain(page)).toContainText('When does t-0 get a new leader?');
});

test('a broker of the first screen can be crashed, which opens the playground', async ({ page }) => {
  await open(page, '');
  await page.locator('.live').getByRole('button', { name: /^(Break )?b2\b/ }).first().click();
  await page.getByRole('dialog').getByRole('button', { name: /^Crash/ }).click();
  await expect(page.locator('.sentence')).toContainText(/b2.*crashes/);
  expect(page.url()).toContain('#s=');
});

test('nothing gives the answer away before the learner has answered', async ({ page }) => {
  await open(page, '#lesson=108&question');
  await expect(curtain(page)).toContainText('Who leads t-0 at 28 s?');
  const expectNothingGivenAway = async () => {
    expect(await page.locator('.shell').innerHTML()).not.toMatch(/no leader|without a leader|offline|PASS|In fact/);
  };
  for (const key of ['End', 'ArrowRight', '.']) await page.locator('.view-picture').press(key);
  await page.getByRole('slider', { name: 'Time' }).click({ position: { x: 1200, y: 8 } });
  await expect(clock(page)).toHaveText('20.000 s');
  await expectNothingGivenAway();
  await expect(page.locator('.cluster').getByText(/expires in/)).toBeHidden();
  await page.getByRole('button', { name: 'Whole story' }).click();
  await expectNothingGivenAway();
  await page.getByRole('button', { name: 'Lanes' }).click();
  await page.keyboard.press('End');
  await expectNothingGivenAway();
  await page.getByRole('button', { name: 'Lanes' }).click();
  await expect(clock(page)).toHaveText('20.000 s');
  await button(page, 'b3').click();
  await expect(page.locator('.sentence')).toContainText(/no leader|without a leader/);
});

test('a learner predicts by mouse, sees the proof, changes acks and hands in a sheet', async ({ page }) => {
  await open(page, '#lesson=110-acknowledged-and-lost');
  await curtain(page).getByRole('button', { name: 'acks' }).click();
  await expect(page.getByRole('dialog', { name: 'acks' })).toContainText('when a write counts as done');
  await page.keyboard.press('Escape');
  await button(page, 'To the question').click();
  await expect(clock(page)).toHaveText('24.000 s');
  await expectAccessible(page);
  await button(page, 'yes').click();
  await expect(curtain(page)).toContainText('the run agrees');
  await button(page, 'Next question').click();
  await button(page, 'no').click();
  await expect(curtain(page)).toContainText('You said “no”. The run says “yes”.');
  await expect(page.locator('.sentence')).toContainText('lost');
  await button(page, 'Why?').click();
  await expect(page.getByRole('region', { name: 'Why?' })).toContainText(/pause/);
  await expectAccessible(page);
  await button(page, 'Again with acks=all').click();
  await button(page, 'To the question').click();
  await button(page, 'no').click();
  await button(page, 'Finish').click();
  await expect(curtain(page)).toContainText(/2 of 3 right.*In fact: No crash is needed/);
  const sentence = 'I trusted "acks=1" <b>too much</b>.';
  const graded = await gradeSheet(page, 'Zoë', sentence);
  expect(graded).toMatchObject({ name: 'Zoë', sentence, first: 2, of: 3, proved: true });
  await page.getByRole('button', { name: 'Open in the playground' }).click();
  await expect(page).toHaveURL(/#s=/);
  await expect(page.locator('.cluster')).toContainText('acks=all');
});

test('a lesson works with the keyboard alone', async ({ page }) => {
  const press = async (control: Locator, key = 'Enter') => {
    await expect(control).toBeVisible();
    for (let tabs = 0; tabs < 20 && !(await control.evaluate((one) => one === document.activeElement)); tabs++) {
      await page.keyboard.press('Tab');
    }
    await expect(control).toBeFocused();
    await page.keyboard.press(key);
  };
  await open(page, '#lesson=107');
  await expect(curtain(page)).toContainText('The situation');
  await page.keyboard.press('ArrowRight');
  await expect(curtain(page)).toContainText('Predict · 1 of 4');
  await press(curtain(page).getByRole('checkbox', { name: 'b1' }), 'Space');
  await press(curtain(page).getByRole('checkbox', { name: 'b2' }), 'Space');
  await press(button(page, 'Answer'));
  await expect(curtain(page)).toContainText('You said “b1 and b2”. The run says “b1, b2 and b3”.');
  await press(button(page, 'Next question'));
  await press(button(page, 'Answer'));
  await expect(curtain(page)).toContainText('You said “none”. The run says “b1 and b2”.');
});

test('an outage is designed in the picture, and the sheet keeps the first attempt', async ({ page }) => {
  const crash = async (broker: string) => {
    await page.getByRole('slider', { name: 'Time' }).fill('12000000');
    await page.locator('.cluster').getByRole('button', { name: new RegExp(`^(Break )?${broker}\\b`) }).first().click();
    await page.getByRole('dialog').getByRole('button', { name: /^Crash/ }).click();
    await button(page, 'Check').click();
  };
  await open(page, '#lesson=12&question');
  await crash('b1');
  await expect(curtain(page)).toContainText(/does not do it.*At 60 s b2 leads t-0/);
  await button(page, 'Try again').click();
  await curtain(page).getByRole('button', { name: /^Remove/ }).click();
  await expect(button(page, 'Check')).toBeDisabled();
  await crash('b2');
  await expect(curtain(page)).toContainText('Your outage does it');
  const { questions, switch: part2 } = LESSONS.filter(({ name }) => name.startsWith('12-'))[0].lesson;
  await button(page, 'Next question').click();
  await (await rightAnswer(page, questions[1])).click();
  await button(page, 'Again with min.insync.replicas=2').click();
  await button(page, 'To the question').click();
  await (await rightAnswer(page, part2.questions[0])).click();
  await button(page, 'Finish').click();
  expect(await gradeSheet(page, 'Ada', '')).toMatchObject({ first: 2, now: 3, proved: true });
});

test('after an answer the run plays on to the consequence', async ({ page }) => {
  await open(page, '#lesson=101&question');
  await page.getByLabel('Speed').selectOption('8');
  await button(page, 'yes').click();
  await expect(page.locator('.cluster')).toContainText(/watches \/brokers\/ids.*session expired.*not in the ISR/);
  await open(page, '#lesson=106&question');
  await page.getByLabel('Speed').selectOption('8');
  for (const name of ['yes', 'Next question', 'no']) await advance(page, button(page, name));
  await expect(page.locator('[data-node=c2]')).toHaveAccessibleName(/leads/);
});

test("a teacher's Korean lesson stays text, survives a reload, and shares the course's sheet", async ({ page }) => {
  const markup = '<img src=x id=planted></script>';
  const [folder, path, sheet] = [scratchPath('수업'), scratchPath('own.html'), scratchPath('sheet.json')];
  const own = JSON.stringify({ ...LESSONS.find(({ name }) => name.startsWith('110-')), name: undefined })
    .replaceAll('"yes"', '"예"').replaceAll('"no"', '"아니요"')
    .replace(/"(title|story|ask|because|label|usually|precisely)":"[^"]*"/g, `"$1":"레코드가 사라집니까? ${markup}"`);
  mkdirSync(folder);
  writeFileSync(join(folder, '유실 & 복구.json'), own);
  expect(fencepost('playground', folder, '-o', path).status).toBe(0);
  await page.goto(`file://${path}#lesson=101&question`);
  await advance(page, button(page, 'no'));
  await page.getByRole('link', { name: 'All lessons' }).click();
  await page.getByRole('link', { name: markup }).click();
  for (const name of ['To the question', '예']) await advance(page, button(page, name));
  await page.reload();
  await expect(curtain(page)).toContainText(`You said “예”, and the run agrees.레코드가 사라집니까? ${markup}`);
  for (let steps = 0; steps < 6; steps++) await advance(page, curtain(page).locator('.btn').first());
  await expect(page.locator('.sentence')).toContainText(markup);
  await expect(page.locator('#planted')).toHaveCount(0);
  await page.screenshot({ path: picturePath('own-lesson') });
  await page.getByRole('link', { name: 'All lessons' }).click();
  await expect(page.getByRole('link', { name: markup })).toContainText('done');
  await page.getByRole('button', { name: 'Save the sheet' }).click();
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  await (await download).saveAs(sheet);
  expect(JSON.parse(fencepost('lab', 'grade', sheet, '--lessons', folder, '--format', 'json').stdout)).toMatchObject({
    sheets: [{ lesson: '유실 & 복구', first: 2, proved: true }, { lesson: '101-noticing-a-dead-broker', first: 0 }],
  });
  const started = scratchPath('started.json');
  expect(fencepost('lab', 'start', join(folder, '유실 & 복구.json'), '-o', started).status).toBe(0);
  writeFileSync(started, readFileSync(started, 'utf8').replace(/("1[ab]": )null/g, '$1"예"').replace(': null', ': "아니요"'));
  expect(fencepost('lab', 'check', started)).toMatchObject({ status: 0, stderr: '' });
});

test('an unknown lesson is reported, with a way back', async ({ page }) => {
  await open(page, '#lesson=<b>99');
  await expect(page.getByText('This page has no lesson with that name.')).toBeVisible();
  await page.getByRole('link', { name: 'All lessons' }).click();
  await expect(page.locator('.topics')).toBeVisible();
});

test.describe('on a phone in the dark', () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true, colorScheme: 'dark' });

  test('the first screen and a lesson fit the width and answer to taps', async ({ page }) => {
    const check = async (name: string) => {
      await expectNoSidewaysScroll(page);
      await expectAccessible(page);
      await page.screenshot({ path: picturePath(`lessons-390-${name}`) });
    };
    await open(page, '');
    await expect(page.locator('.live .cluster')).toContainText('b2');
    await check('home');
    await page.getByRole('link', { name: 'Crash the leader' }).tap();
    await expect(button(page, 'when b2 is back')).toBeInViewport({ ratio: 1 });
    await check('question');
    await button(page, 'within a second').tap();
    await expect(curtain(page).locator('.btn.go')).toBeInViewport({ ratio: 1 });
    await check('answer');
  });
});

for (const { name, lesson } of LESSONS) {
  test(`every question of ${name} is asked before its proof, and can be answered`, async ({ page }) => {
    const questions = [...lesson.questions, ...lesson.switch.questions];
    const unanswered = [...questions];
    const curtains: number[] = [];
    let revealed = 0;
    const seconds = async () => parseFloat(await clock(page).innerText());
    await open(page, `#lesson=${name}`);
    for (let step = 0; ; step++) {
      const tag = await page.locator('.panel-tag').innerText();
      if (process.env.LESSON_PICTURES) await page.screenshot({ path: picturePath(`lesson-${name}-${String(step)}`) });
      if (tag.endsWith('first attempt')) break;
      const question = tag.startsWith('Predict') ? unanswered.shift() : undefined;
      if (question) {
        await expect(curtain(page)).toContainText(question.ask);
        await page.keyboard.press('n');
        curtains.push(question.budget ? -1 : await seconds());
      } else if (/^[✔✖]/.test(tag)) {
        expect(tag).toMatch(/^✔/);
        expect(await seconds()).toBeGreaterThanOrEqual(curtains.shift() ?? Infinity);
        const { because = '', budget } = questions[revealed++];
        await page.keyboard.press('w');
        await expect(page.locator('.plain-why ol')).toContainText(budget ? '' : because.split('. ')[0]);
        const reasons = await page.locator('.plain-why li').allInnerTexts();
        expect(reasons.join(' ').split(/(?<=\.) /).length).toBeLessThanOrEqual(6);
        await page.keyboard.press('Escape');
        if (lesson.course) await expectClearPicture(page);
      }
      await advance(page, question ? await rightAnswer(page, question) : curtain(page).locator('.btn').first());
    }
    const all = questions.length;
    if (lesson.course) await expect(page.getByRole('group', { name: 'What differs' })).toBeVisible();
    expect(await gradeSheet(page, 'Ada', '')).toMatchObject({ lesson: name, first: all, now: all, proved: true });
  });
}
