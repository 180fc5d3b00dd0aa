// The lessons as their files have them, and the ways in which a learner answers.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { deflateSync } from 'node:zlib';
import type { Locator, Page } from '@playwright/test';
import { expect, fencepost, scenariosIn, scratchPath } from './fixture.ts';
import { curtain } from './stage.ts';

export interface Shown {
  headline?: string;
  introduces?: string[];
  subjects?: string[];
  layers?: string[];
  steps?: (Shown & { at?: string; when?: unknown })[];
}
export interface Question {
  id: string;
  ask: string;
  answer: string | number | string[] | object[];
  because?: string;
  budget?: number;
  choices?: Record<string, object[]>;
  predict?: object[];
  show?: Shown;
}
export interface Part {
  show?: Shown;
  questions: Question[];
}
export interface LessonFile {
  title: string;
  story: string;
  clients?: { producer?: string; consumer?: string; topic: string }[];
  lesson: Part & {
    number: number; covers: string[];
    course?: { precisely: string }; conclusion?: string; extends?: number; switch: Part; measure?: { label: string };
  };
}

export const LESSONS = scenariosIn('scenarios/lessons').map((path) => ({
  path, name: basename(path, '.json'), ...(JSON.parse(readFileSync(path, 'utf8')) as LessonFile),
})).sort((a, b) => a.lesson.number - b.lesson.number);

/** The short course. */
export const TOPICS = LESSONS.filter(({ lesson }) => lesson.course);

const answerButton = (page: Page, name: string) => curtain(page).getByRole('button', { name, exact: true });

/** Waits until a click has led to another step. */
export async function advance(page: Page, control: Locator): Promise<void> {
  const text = await page.locator('.panel-text').elementHandle();
  await page.mouse.move(0, 0); // or else two quick answers at one place would be a double click
  await control.click();
  await page.waitForFunction((before) => !before?.isConnected, text);
}

/** Presses Next until the panel has another text, and then passes the screen with new terms, if there is one. */
export async function goOn(page: Page): Promise<void> {
  await page.locator('.panel-text').evaluate(async (text) => {
    // The page ignores the key while the engine works, so the loop cannot pass the next screen.
    while (text.isConnected) {
      dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight' }));
      await new Promise((done) => setTimeout(done, 4));
    }
  });
  await passTerms(page);
}

export async function passTerms(page: Page): Promise<void> {
  if (await page.locator('.panel-text').evaluate((text) => text.matches('.new-terms'))) await goOn(page);
}

/** The address of a lesson that was shared as a link, which no command has checked. */
export const linkTo = (lesson: string): string => `#s=${deflateSync(lesson).toString('base64url')}`;

/** Saves the sheet from the last screen of a lesson, and returns what `lab grade` says about each lesson in it. */
export async function gradeSheets(page: Page, name: string, sentence: string): Promise<Record<string, unknown>[]> {
  await page.locator('.ending-actions button').click();
  await page.locator('.lesson-save input').fill(name);
  await page.locator('.lesson-save textarea').fill(sentence);
  const download = page.waitForEvent('download');
  await page.locator('.lesson-save .go').click();
  const path = scratchPath('sheet.json');
  await (await download).saveAs(path);
  const { status, stdout, stderr } = fencepost('lab', 'grade', path, '--format', 'json');
  expect([status, stderr]).toEqual([0, '']);
  return (JSON.parse(stdout) as { sheets: Record<string, unknown>[] }).sheets;
}

/** Prepares the right answer, and returns the button that gives it. `label` is that button's text, if it differs. */
export async function rightAnswer(page: Page, { answer, budget }: Question, label?: string): Promise<Locator> {
  if (typeof answer === 'string') return answerButton(page, label ?? answer);
  if (typeof answer === 'number') {
    await curtain(page).getByRole('spinbutton').fill(String(answer));
  } else if (budget === undefined) {
    for (const name of answer as string[]) await curtain(page).getByRole('checkbox', { name }).check();
  } else {
    const words = (value: string | string[]) => [value].flat().join(', ').replace(/, (\w+)$/, ' and $1');
    const design = answer.map((fault) => Object.entries(fault as Record<string, string | string[]>)
      .map(([key, value]) => `${key} ${words(value)}`).join(', ')).join('; ');
    await answerButton(page, 'Choose…').click();
    await page.getByRole('button', { name: design, exact: true }).click();
    return answerButton(page, 'Check');
  }
  return curtain(page).locator('button.btn');
}

/** Keeps an answer from playing on by itself, so that a slow machine misses no step. */
export async function holdPlayback(page: Page): Promise<void> {
  await page.addInitScript(() => {
    const start = window.setTimeout.bind(window);
    const held = (action: TimerHandler, wait = 0, ...rest: unknown[]) =>
      (wait < 3000 ? start(action, wait, ...rest) : 0);
    Object.assign(window, { setTimeout: held });
  });
}

/** The controls of the screen, apart from the answers, the terms and the picture. */
export function controlsOf(page: Page): Promise<string[]> {
  return page.evaluate(() => [...document.querySelectorAll('a, button, input, select')]
    .filter((one) => one.checkVisibility())
    .filter((one) => !one.closest('.view-picture, .panel-actions, .lesson-fault, .lesson-word'))
    .map((one) => one.textContent));
}
