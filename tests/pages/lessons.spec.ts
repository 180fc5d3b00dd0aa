// The first screen and the lessons in the playground's page.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { splitSettings } from '../../reports/page/src/lessons/settings_line.ts';
import {
  expect, expectAccessible, expectNoSidewaysScroll, fencepost, picturePath, scratchPath, test, writePlayground,
} from './fixture.ts';
import {
  advance, controlsOf, goOn, gradeSheets, holdPlayback, LESSONS, linkTo, passTerms, rightAnswer,
} from './lesson_files.ts';
import { button, clock, curtain, sentence } from './stage.ts';

const fileOf = (number: string) => LESSONS.filter(({ name }) => name.startsWith(`${number}-`))[0];

async function open(page: Page, address: string): Promise<void> {
  await page.goto(writePlayground().url + address);
  if (!/^#lesson=1\d\d/.test(address)) return;
  await expect(page).toHaveURL(/&beat=/);
  await passTerms(page);
}

test.beforeEach(async ({ page }, { title }) => {
  if (!title.includes('by itself')) await holdPlayback(page);
});

test('the first screen lists the course in order, and crashes the leader in one click', async ({ page }) => {
  await open(page, '');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('What happens when the leader dies?');
  const titles = (areTopics: boolean) =>
    LESSONS.filter(({ lesson }) => Boolean(lesson.course) === areTopics).map(({ title }) => title);
  await expect(page.locator('.topics b')).toHaveText(titles(true));
  await expect(page.locator('.longer b')).toHaveText(titles(false));
  for (const { title, lesson } of LESSONS.filter((one) => one.lesson.extends)) {
    const topic = page.getByRole('listitem').filter({ hasText: fileOf(String(lesson.extends)).title });
    await expect(topic.getByRole('link', { name: title })).toBeVisible();
  }
  await expect(page.locator('.live .cluster')).toContainText('b2');
  await expect(page.getByRole('link', { name: 'Break a cluster yourself' })).toBeInViewport();
  await expectAccessible(page);
  await page.screenshot({ path: picturePath('home'), fullPage: true });
  await page.getByRole('link', { name: 'Crash the leader' }).click();
  await expect(page.locator('.sentence')).toContainText(/8\.000 s.*b2.*crashes/);
  await expect(curtain(page)).toContainText('When does t-0 get a new leader?');
});

test('the first screen shows brokers, records and the leader, and the rest under "Details"', async ({ page }) => {
  await open(page, '');
  const picture = page.locator('.live-picture');
  await expect(picture.locator('[data-node="b2"]')).toHaveAccessibleName('b2, leads');
  await expect(picture.locator('.replica')).toHaveCount(3);
  expect(await picture.innerText()).not.toMatch(/session|epoch|fetch|watermark|ISR|quorum|link|ZooKeeper/i);
  await button(page, 'Details').click();
  for (const words of ['Sessions at c1', 'leader epoch 0', 'Fetch from offset', 'high watermark', 'ISR', 'Quorum']) {
    await expect(picture).toContainText(words, { useInnerText: true });
  }
});

test('the page and `lab` have the same numbers, and an address still takes the id', async ({ page }) => {
  await open(page, '');
  const listed = fencepost('lab', 'list', '--format', 'json').stdout;
  const { lessons } = JSON.parse(listed) as { lessons: { title: string }[] };
  await expect(page.locator('.home-cards b')).toHaveText(lessons.map(({ title }) => title));
  await expect(page.locator('.home-cards small').nth(6)).toHaveText('controller epoch · zombie · fence · LeaderAndIsr');
  await expect(page.locator('.home-cards i')).toHaveText(LESSONS.map((_, at) => String(at + 1)));
  for (const [id, label] of [['100', 'Lesson 1'], ['112', 'Lesson 2'], ['1', 'Lesson 14'], ['14', 'Lesson 27']]) {
    await open(page, `#lesson=${id}`);
    await expect(page.getByRole('heading', { level: 1 }))
      .toContainText(`${label} ${fileOf(id.padStart(2, '0')).title}`);
  }
});

test('a question has its settings on a line below its words, in each language', async ({ page }) => {
  for (const [language, words] of [['en', 'may lag for 10 s'], ['ko', '10초까지']]) {
    await open(page, `#lesson=107&question&lang=${language}`);
    await expect(curtain(page).locator('h2')).toContainText(words);
    await expect(curtain(page).locator('h2')).not.toContainText('=');
    await expect(curtain(page).locator('h2 + .lesson-settings'))
      .toHaveText('replica.lag.time.max.ms=10000');
  }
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
  await page.keyboard.press('ArrowRight');
  await expect(button(page, 'Next')).toBeDisabled();
  await button(page, 'More').click();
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
  await advance(page, button(page, 'b3'));
  await button(page, 'More').click();
  await button(page, 'Next').click();
  await expect(sentence(page)).toContainText('no leader');
});

test('a learner predicts by mouse, sees the proof, changes acks and hands in a sheet @short', async ({ page }) => {
  await open(page, '#lesson=110-acknowledged-and-lost');
  await curtain(page).getByRole('button', { name: 'acks' }).click();
  await expect(page.getByRole('dialog', { name: 'acks' })).toContainText('when a write counts as done');
  await page.keyboard.press('Escape');
  await goOn(page);
  await expect(clock(page)).toHaveText('24.000 s');
  await expectAccessible(page);
  await advance(page, button(page, 'yes'));
  await expect(curtain(page)).toContainText('✔ Right.');
  await goOn(page);
  await advance(page, button(page, 'no'));
  await expect(curtain(page)).toContainText('Your answer: no · The run’s answer: yes');
  await button(page, 'Why?').click();
  await expect(page.getByRole('region', { name: 'Why?' })).toContainText(/b2 freezes.*b2 truncates/);
  await expectAccessible(page);
  await goOn(page);
  await goOn(page);
  await advance(page, button(page, 'no'));
  await goOn(page);
  await expect(page.getByRole('main')).toContainText(/2 of 3 right.*In fact: No crash is needed.*acks=18acks=all0/);
  await expectAccessible(page);
  const closing = 'I trusted "acks=1" <b>too much</b>.';
  const [graded] = await gradeSheets(page, 'Zoë', closing);
  expect(graded).toMatchObject({ name: 'Zoë', sentence: closing, first: 2, of: 3, proved: true });
  await button(page, 'More').click();
  await expect(page.getByRole('group', { name: 'What differs' })).toBeVisible();
  await page.getByRole('button', { name: 'Open in the playground' }).click();
  await expect(page).toHaveURL(/#s=/);
  await expect(page.locator('.cluster')).toContainText('acks=all');
});

test('a topic names its Kafka, says where Kafka 4 differs, and ends in free play', async ({ page }) => {
  await open(page, '#lesson=106&question');
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Kafka 3.9 · KRaft');
  await expect(curtain(page)).not.toContainText('Kafka 4');
  await advance(page, button(page, 'no'));
  await expect(curtain(page)).toContainText('In Kafka 4: c2 first asks for a pre-vote');
  await open(page, '#lesson=105&question');
  const { questions, switch: part2 } = fileOf('105').lesson;
  for (const [mode, asked] of [['ZooKeeper', questions], ['KRaft', part2.questions]] as const) {
    await expect(page.locator('.lesson-release')).toHaveText(`Kafka 3.9 · ${mode}`);
    if (mode === 'KRaft') await goOn(page);
    for (const question of asked) {
      await advance(page, await rightAnswer(page, question));
      await goOn(page);
    }
  }
  await expect(page.getByRole('main')).toContainText('Kafka 4 has no ZooKeeper. Every cluster runs in KRaft mode');
  await page.getByRole('link', { name: 'Play with this cluster' }).click();
  await expect(button(page, 'Write a record')).toBeVisible();
  await expect(page.locator('.view-picture')).toContainText('of 100,001');
});

test('a lesson works with the keyboard alone', async ({ page }) => {
  const press = async (control: Locator, key = 'Enter') => {
    await expect(control).toBeVisible();
    for (let tabs = 0; tabs < 40 && !(await control.evaluate((one) => one === document.activeElement)); tabs++) {
      await page.keyboard.press('Tab');
    }
    await expect(control).toBeFocused();
    await page.keyboard.press(key);
  };
  await open(page, '#lesson=107');
  await expect(curtain(page)).toContainText('The situation');
  await goOn(page);
  await expect(curtain(page)).toContainText('Predict · 1 of 4');
  await press(curtain(page).getByRole('checkbox', { name: 'b1' }), 'Space');
  await press(curtain(page).getByRole('checkbox', { name: 'b2' }), 'Space');
  await press(button(page, 'Answer'));
  await expect(curtain(page)).toContainText('Your answer: b1 and b2 · The run’s answer: b1, b2 and b3');
  await press(button(page, 'Next'));
  await press(button(page, 'Next'));
  await expect(button(page, 'Answer')).toBeDisabled();
  await press(curtain(page).getByRole('checkbox', { name: 'none' }), 'Space');
  await press(button(page, 'Answer'));
  await expect(curtain(page)).toContainText('Your answer: none · The run’s answer: b1 and b2');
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
  await expect(curtain(page)).toContainText(/does not do it.*At 60\ss b2 leads t-0/);
  await button(page, 'Try again').click();
  await curtain(page).getByRole('button', { name: /^Remove/ }).click();
  await expect(button(page, 'Check')).toBeDisabled();
  await crash('b2');
  await expect(curtain(page)).toContainText('Your outage does it');
  const { questions, switch: part2 } = fileOf('12').lesson;
  await goOn(page);
  await advance(page, await rightAnswer(page, questions[1]));
  await goOn(page);
  await goOn(page);
  await advance(page, await rightAnswer(page, part2.questions[0]));
  await goOn(page);
  expect(await gradeSheets(page, 'Ada', '')).toMatchObject([{ first: 2, now: 3, proved: true }]);
});

/** Gives an answer, and returns each sentence that it plays, up to the one on which it rests. */
async function playedSentences(page: Page, answer: string): Promise<string[]> {
  await expect(button(page, answer)).toBeVisible();
  await page.clock.pauseAt(await page.evaluate(() => Date.now() + 3_600_000));
  await button(page, answer).click();
  await expect(curtain(page)).toContainText('Your answer');
  const played = [await sentence(page).innerText()];
  for (let waits = 0; waits < 30; waits++) {
    await page.clock.runFor(1500);
    const now = await sentence(page).innerText();
    if (now !== played.at(-1)) played.push(now);
  }
  await page.clock.resume();
  return played;
}

test('an answer plays by itself from the question to the proof, and rests there', async ({ page }) => {
  await page.clock.install();
  await open(page, '#lesson=102&question');
  const steps = fileOf('102').lesson.questions[0].show?.steps ?? [];
  expect(await playedSentences(page, 'b3')).toEqual(steps.slice(0, -1).map(({ headline }) => headline));

  // A lesson without directions plays the steps that "Why?" finds.
  const plain = JSON.stringify(JSON.parse(readFileSync(fileOf('103').path, 'utf8')), (key, value: unknown) =>
    (key === 'show' || key === 'measure' ? undefined : value));
  await open(page, linkTo(plain));
  await expect(curtain(page)).toContainText('The situation');
  await button(page, 'Next').click();
  expect((await playedSentences(page, 'within a second')).join('\n'))
    .toMatch(/^The ZooKeeper session of b2 expires.*\n.*elects b3.*\n.*$/);
});

test("a wrong answer key in a link gives way to the run's answer", async ({ page }) => {
  const wrongKey = readFileSync(fileOf('107').path, 'utf8').replace('"answer": ["b1", "b2", "b3"]', '"answer": ["b1"]');
  await open(page, linkTo(wrongKey));
  await passTerms(page);
  await goOn(page);
  await curtain(page).getByRole('checkbox', { name: 'b1' }).check();
  await button(page, 'Answer').click();
  await expect(curtain(page)).toContainText('✖ Not so. Your answer: b1 · The run’s answer: b1, b2 and b3');
  await expect(curtain(page)).not.toContainText('The limit is a time');
});

test('the first screen offers Korean, and the choice holds in the lessons', async ({ page }) => {
  await open(page, '');
  await page.getByRole('link', { name: '한국어' }).click();
  await expect(page.locator('.home')).toContainText('번역은 언어 모델이 만들었고');
  await page.screenshot({ path: picturePath('home-ko') });
  await page.getByRole('link', { name: '리더 다운시켜 보기' }).click();
  await page.reload();
  await advance(page, button(page, '1초 안에'));
  await expect(curtain(page)).toContainText('내 답: 1초 안에 · 실행 결과: 몇 초 뒤에');
  await button(page, '왜?').click();
  for (const line of await page.locator('.plain-why li').allInnerTexts()) expect(line).toMatch(/[가-힣]/);
  await page.screenshot({ path: picturePath('lesson-ko-why') });
  await button(page, '더 보기 (영어)').click();
  await page.screenshot({ path: picturePath('lesson-ko-more') });
  await page.getByRole('link', { name: 'English' }).click();
  await expect(curtain(page)).toContainText('Your answer: within a second');
});

test("a teacher's Korean lesson stays text, survives a reload, and shares the course's sheet", async ({ page }) => {
  const markup = '<img src=x id=planted></script>';
  const [folder, path, sheet] = [scratchPath('수업'), scratchPath('own.html'), scratchPath('sheet.json')];
  const own = JSON.stringify({ ...fileOf('110'), name: undefined, path: undefined })
    .replaceAll('"yes"', '"예"').replaceAll('"no"', '"아니요"')
    .replace(/"(title|story|ask|because|label|headline|usually|precisely)":"[^"]*"/g, `"$1":"레코드가 사라집니까? ${markup}"`);
  mkdirSync(folder);
  writeFileSync(join(folder, '유실 & 복구.json'), own);
  expect(fencepost('playground', folder, '-o', path).status).toBe(0);
  await page.goto(`file://${path}#lesson=101&question`);
  await passTerms(page);
  await advance(page, button(page, 'no'));
  await page.getByRole('link', { name: 'Fencepost' }).click();
  await page.getByRole('link', { name: markup }).click();
  await passTerms(page);
  await goOn(page);
  await advance(page, button(page, '예'));
  await page.reload();
  await expect(curtain(page)).toContainText(`✔ Right. Your answer: 예레코드가 사라집니까? ${markup}`);
  await expect(sentence(page)).toContainText(markup);
  for (const screens of [1, 2]) {
    for (let screen = 0; screen < screens; screen++) await goOn(page);
    await advance(page, button(page, '예'));
  }
  await goOn(page);
  await expect(page.getByRole('figure')).toContainText(markup);
  await expect(page.locator('#planted')).toHaveCount(0);
  await page.screenshot({ path: picturePath('own-lesson') });
  await page.getByRole('link', { name: 'Fencepost' }).click();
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
    await expect(page.getByRole('link', { name: 'Start with lesson 1' })).toBeInViewport();
    await page.getByRole('link', { name: 'Crash the leader' }).tap();
    await expect(button(page, 'when b2 is back')).toBeInViewport({ ratio: 1 });
    await check('question');
    await button(page, 'within a second').tap();
    await expect(curtain(page)).toContainText('✖');
    await check('answer');
  });
});

test('every question of the longer lessons is asked before its proof, and can be answered', async ({ page }) => {
  test.slow();
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const lessons = LESSONS.filter(({ lesson }) => !lesson.course);
  const seconds = async () => parseFloat(await clock(page).innerText());
  for (const { name, lesson } of lessons) {
    const questions = [...lesson.questions, ...lesson.switch.questions];
    const unanswered = [...questions];
    const curtains: number[] = [];
    await open(page, `#lesson=${name}`);
    await expect(curtain(page)).toContainText('The situation');
    for (let step = 0; ; step++) {
      const tag = await page.locator('.panel-tag').innerText();
      const isEnd = tag.endsWith('first attempt');
      if (isEnd) await expect(page.locator('.ending h2')).toHaveText(lesson.conclusion ?? 'a conclusion');
      if (isEnd && !lesson.questions[0].budget) {
        await expect(page.locator('.ending-measure')).toContainText(lesson.measure?.label ?? 'With the change, ');
      }
      if (process.env.LESSON_PICTURES) await page.screenshot({ path: picturePath(`lesson-${name}-${String(step)}`) });
      expect((await controlsOf(page)).length, `${name}, ${tag}`).toBeLessThanOrEqual(8);
      if (isEnd) break;
      const question = tag.startsWith('Predict') ? unanswered.shift() : undefined;
      if (question) {
        await expect(curtain(page)).toContainText(splitSettings(question.ask).words);
        curtains.push(question.budget ? -1 : await seconds());
      } else if (/^[✔✖]/.test(tag)) {
        expect(tag).toMatch(/^✔/);
        expect(await seconds()).toBeGreaterThanOrEqual(curtains.shift() ?? Infinity);
        const { because = '', budget } = questions.shift() ?? {};
        await page.keyboard.press('w');
        await expect(page.locator('.plain-why ol')).toContainText(budget ? '' : because.split('. ')[0]);
        const reasons = await page.locator('.plain-why li').allInnerTexts();
        expect(reasons.join(' ').split(/(?<=\.) /).length).toBeLessThanOrEqual(6);
        await page.keyboard.press('Escape');
      }
      await (question ? advance(page, await rightAnswer(page, question)) : goOn(page));
    }
  }
  expect(await gradeSheets(page, 'Ada', '')).toMatchObject(lessons.map(({ name, lesson }) => (
    { lesson: name, first: lesson.questions.length + lesson.switch.questions.length, proved: true })));
});
