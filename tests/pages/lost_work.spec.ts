// The page keeps answers, drafts and the place. These tests run in Chromium and in Firefox.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { expect, fencepost, ROOT, scratchPath, test, writePlayground } from './fixture.ts';
import { advance, goOn, holdPlayback, LESSONS, rightAnswer } from './lesson_files.ts';
import { button, clock, curtain, sentence, showMore } from './stage.ts';

const [FAILOVER] = LESSONS.filter(({ name }) => name.startsWith('103-'));
const editor = (page: Page) => page.getByLabel('Text of the scenario');

async function open(page: Page, address: string): Promise<void> {
  await holdPlayback(page);
  await page.goto(writePlayground().url + address);
}

/** Presses a button that saves a file, and returns the file's text. */
async function textSavedBy(page: Page, control: Locator): Promise<string> {
  const saved = await page.evaluateHandle(() => {
    const blobs: Blob[] = [];
    URL.createObjectURL = (blob) => `#${blobs.push(blob as Blob)}`;
    HTMLAnchorElement.prototype.click = () => undefined;
    return blobs;
  });
  await control.click();
  await page.waitForFunction((blobs) => blobs.length > 0, saved);
  return saved.evaluate((blobs) => blobs[0].text());
}

async function gradesOf(page: Page): Promise<unknown> {
  await button(page, 'Save the sheet').click();
  const path = scratchPath('sheet.json');
  writeFileSync(path, await textSavedBy(page, button(page, 'Save')));
  return (JSON.parse(fencepost('lab', 'grade', path, '--format', 'json').stdout) as { sheets: unknown }).sheets;
}

async function finishFailover(page: Page): Promise<void> {
  const { questions, switch: { questions: switched } } = FAILOVER.lesson;
  for (const question of [...questions, ...switched]) {
    if (question === switched[0]) await goOn(page);
    await advance(page, await rightAnswer(page, question));
    await goOn(page);
  }
  await expect(page.getByRole('main')).toContainText('3 of 3 right');
}

async function doubleClick(page: Page, control: Locator, hasChanged: () => Promise<void>): Promise<void> {
  await control.scrollIntoViewIfNeeded();
  const { x, y, width, height } = (await control.boundingBox()) ?? { x: NaN, y: NaN, width: 0, height: 0 };
  await page.mouse.click(x + width / 2, y + height / 2);
  await hasChanged();
  // The count, and not the speed of this machine, makes it the second click of a double click.
  await page.evaluate(([clientX, clientY]) => {
    const init = { bubbles: true, cancelable: true, detail: 2, clientX, clientY };
    document.elementFromPoint(clientX, clientY)?.dispatchEvent(new MouseEvent('click', init));
  }, [x + width / 2, y + height / 2]);
}

test('a second tab keeps the answers of the first, and `lab grade` reads their sheet', async ({ page, context }) => {
  const second = await context.newPage();
  await open(second, '#lesson=103');
  await expect(second.getByRole('main')).toContainText('New terms');
  await open(page, '#lesson=103&question');
  await finishFailover(page);
  await goOn(second);
  await goOn(second);
  await advance(second, button(second, 'within a second'));
  await expect(curtain(second)).toContainText('The score counts your first answer: after several seconds ✔');
  await page.getByRole('link', { name: 'Fencepost' }).click();
  await expect(page.locator('.topics').getByRole('link', { name: FAILOVER.title })).toContainText('done');
  expect(await gradesOf(page)).toMatchObject([{ lesson: FAILOVER.name, first: 3, now: 2, proved: true }]);
});

test('the answers that 0.7.0 stored open, and a renamed choice keeps its grade', async ({ page }) => {
  const stored = JSON.parse(readFileSync(join(ROOT, 'tests/released/ee0867bf/browser-storage.json'), 'utf8')) as object;
  const answers = { '1a': 'near', '1b': 'about 3 s', '2a': 'near' };
  const key = 'fencepost lesson 109-reading-nearby Is reading from a nearby follower faster?';
  const items = { ...stored, [key]: JSON.stringify({ at: 8, first: answers, last: answers, isFinished: true }) };
  await open(page, '#home');
  await page.evaluate((all) => { Object.assign(localStorage, all); }, items);
  await page.getByRole('link', { name: 'How does the cluster notice a dead broker?' }).click();
  await expect(curtain(page)).toContainText('Your answer: no · The run’s answer: yes');
  await page.getByRole('link', { name: 'Fencepost' }).click();
  await page.getByRole('link', { name: 'Is reading from a nearby follower faster?' }).click();
  await expect(page.getByRole('main')).toContainText('2 of 3 right');
  expect(await gradesOf(page)).toMatchObject([{ first: 0 }, { first: 2, proved: true }]);
});

test('the links of 0.8.0 open at their step, with their view and their draft', async ({ page }) => {
  const text = readFileSync(join(ROOT, 'tests/released/0d10c391/links.json'), 'utf8');
  const links = JSON.parse(text) as Record<'step' | 'draft' | 'draft_text', string>;
  await open(page, links.step);
  await expect(clock(page)).toHaveText('16.187 s');
  await expect(button(page, 'Cluster')).toHaveAttribute('aria-pressed', 'true');
  await page.goto('about:blank');
  await page.goto(writePlayground().url + links.draft);
  await expect(editor(page)).toHaveValue(links.draft_text);
});

test('a lesson returns to its picture, shows the given answer, and reopens at its question', async ({ page }) => {
  await open(page, '#lesson=103&question');
  await advance(page, button(page, 'within a second'));
  await button(page, 'Next').click();
  await expect(sentence(page)).toContainText('The session of b2 expires');
  await page.reload();
  await expect(sentence(page)).toContainText('The session of b2 expires');
  await goOn(page);
  await curtain(page).getByRole('spinbutton').fill('7');
  await advance(page, button(page, 'Answer'));
  await button(page, 'Back').click();
  await expect(curtain(page).getByRole('spinbutton')).toHaveValue('7');
  await page.getByRole('link', { name: 'Fencepost' }).click();
  await page.getByRole('link', { name: 'Crash the leader' }).click();
  await expect(button(page, 'within a second')).toHaveAttribute('aria-current', 'true');
});

test('a double click answers one question, and forgetting can be cancelled', async ({ page }) => {
  await open(page, '#lesson=109&question');
  await doubleClick(page, curtain(page).locator('.lesson-option').first(),
    () => expect(curtain(page)).toContainText('Predict · 2 of 3'));
  await page.getByRole('link', { name: 'Fencepost' }).click();
  await doubleClick(page, button(page, 'Forget my answers'), () => expect(page.getByRole('dialog')).toBeVisible());
  await button(page, 'Cancel').click();
  expect(await page.evaluate(() => Object.values(localStorage).join())).toContain('"first":{"1a":"r1"}');
  await button(page, 'Forget my answers').click();
  await button(page, 'Yes, forget them').click();
  await expect(button(page, 'Save the sheet')).toHaveCount(0);
});

test('a refused draft outlasts other controls and a reload, until it is discarded', async ({ page }) => {
  await open(page, '#new');
  await showMore(page);
  await button(page, 'Text').click();
  const draft = (await editor(page).inputValue()).replace('[],', '[{"at": "5s", "crsh": "b1"}],');
  await editor(page).fill(draft);
  await expect(page.locator('.problems')).toContainText(/Error in line 16.*crsh/);
  await button(page, 'Close').click();
  await page.getByLabel('acks', { exact: true }).selectOption('all');
  for (const name of ['Write a record', 'More brokers', 'Undo']) await button(page, name).click();
  await expect(button(page, 'Redo')).toBeEnabled();
  await expect(page.getByRole('alert')).toContainText(/Your edited text does not run.*crsh/);
  expect(await textSavedBy(page, button(page, 'Save'))).toMatch(/"acks": "all".*"faults": \[\]/s);
  await button(page, 'Share').click();
  await expect(page.getByRole('dialog')).toContainText('does not hold your edited text');
  await expect(page).toHaveURL(/&draft=/);
  await page.reload();
  await button(page, 'Edit the draft').click();
  await expect(editor(page)).toHaveValue(draft);
  await expect(page.locator('.problems')).toContainText(/Error in line 16.*crsh/);
  await button(page, 'Discard the draft').click();
  await expect(editor(page)).toHaveValue(/"acks": "all".*"faults": \[\]/s);
  await expect(page).not.toHaveURL(/&draft=/);
});

test('a reload and a link return to each step of a pause, with the view and with Undo', async ({ page, context }) => {
  await open(page, '#new');
  await page.locator('[data-node="b2"]').first().click();
  await page.getByRole('dialog').getByText('Pause for 20 s').click();
  await expect(curtain(page)).toContainText('Fault added');
  await showMore(page);
  await button(page, 'Cluster').click();
  const other = await context.newPage();
  // The first two of these steps have the same time.
  for (let step = 0; step < 3; step++) {
    await button(page, 'Next').click();
    const [time, text] = [await clock(page).innerText(), await sentence(page).innerText()];
    await button(page, 'Share').click();
    const link = page.getByRole('textbox', { name: 'Link' });
    await expect(link).toHaveValue(/#s=/);
    await other.goto(await link.inputValue());
    await page.reload();
    for (const one of [page, other]) {
      await expect(sentence(one)).toHaveText(text);
      await expect(clock(one)).toHaveText(time);
      await expect(button(one, 'Cluster')).toHaveAttribute('aria-pressed', 'true');
    }
  }
  await button(page, 'Undo').click();
  await expect(page.locator('.band-text')).toHaveCount(0);
});

test('Back leads from a comparison to the same step of free play', async ({ page }) => {
  await open(page, '#new&t=20000000&more&lifted=1&sheet=What%20helps');
  await page.getByLabel('Compare your own change').selectOption('acks=all');
  await expect(page.getByRole('group', { name: 'What differs' })).toBeVisible();
  await page.reload();
  await expect(page.getByLabel('The change in B')).toHaveValue('acks=all');
  await page.goBack();
  await expect(clock(page)).toHaveText('20.000 s');
  await expect(button(page, 'Settings')).toBeVisible();
});

test('a control says what else it has changed', async ({ page }) => {
  await open(page, '#new&more');
  await page.locator('[data-node="b3"]').first().click();
  await page.getByRole('dialog').getByText('Crash', { exact: true }).click();
  await button(page, 'Fewer brokers').click();
  await expect(curtain(page)).toContainText('The fault “crash b3” was removed.');
  await expect(curtain(page)).toContainText('The number of replicas has changed from 3 to 2.');
  await page.getByLabel('Version').selectOption('4.1');
  await expect(curtain(page)).toContainText('Kafka 4.1');
  await expect(curtain(page)).not.toContainText('The version of Kafka');
  await page.getByLabel('Mode').selectOption('ZooKeeper');
  await expect(curtain(page)).toContainText('The version of Kafka has changed from 4.1 to 3.9.');
});

test('the keys of the slider keep a design, and so does a reload', async ({ page }) => {
  await open(page, '#lesson=12&question');
  const slider = page.getByRole('slider', { name: 'Time' });
  await slider.fill('12000000');
  await page.locator('[data-node="b2"]').first().click();
  await page.getByRole('dialog').getByText('Crash', { exact: true }).click();
  await expect(curtain(page)).toContainText('crash b2');
  const before = await clock(page).innerText();
  await slider.press('ArrowRight');
  await expect(clock(page)).not.toHaveText(before);
  await slider.press('ArrowLeft');
  await page.reload();
  await curtain(page).getByRole('button', { name: 'Remove: crash b2' }).click();
  await expect(page.locator('.panel-text')).toBeFocused();
});
