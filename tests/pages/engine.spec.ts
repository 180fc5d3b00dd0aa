// The engine's client: a module that hangs, traps or speaks another format must not make the page unusable.
import { deflateSync, gzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import { DATA_FORMAT } from '../../reports/page/src/engine/requests.ts';
import { expect, test, writePlayground } from './fixture.ts';

// WebAssembly instructions for the body of answer_request().
const TRAP = [0x00];
const ENDLESS_LOOP = [0x03, 0x40, 0x0c, 0x00, 0x0b, ...TRAP];
const EXIT_WITHOUT_MEMORY = [0x41, 12, 0x10, 0x00, ...TRAP]; // proc_exit(12)

/** Returns a module with the exports of the real one, compressed and encoded in the same way. */
function brokenModule(answerRequest: number[], format = DATA_FORMAT): string {
  const sized = (bytes: number[]) => [bytes.length, ...bytes];
  const name = (text: string) => sized([...Buffer.from(text)]);
  const section = (id: number, items: number[][]) => [id, ...sized([items.length, ...items.flat()])];
  const functions = ['_initialize', 'data_format', 'reserve_request', 'answer_request', 'answer_bytes'];
  const bodies = [[], [0x41, format], [0x41, 0], answerRequest, [0x41, 0]];
  const bytes = [
    ...[0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    ...section(1, [[0x60, 0, 0], [0x60, 0, 1, 0x7f], [0x60, 1, 0x7f, 1, 0x7f], [0x60, 1, 0x7f, 0]]), // types
    ...section(2, [[...name('wasi_snapshot_preview1'), ...name('proc_exit'), 0, 3]]), // imports
    ...section(3, [[0], [1], [2], [1], [1]]), // the type of each function
    ...section(5, [[0, 4]]), // memory
    ...section(7, [[...name('memory'), 2, 0], ...functions.map((text, i) => [...name(text), 0, i + 1])]), // exports
    ...section(10, bodies.map((body) => sized([0, ...body, 0x0b]))), // code
  ];
  return gzipSync(Buffer.from(bytes)).toString('base64');
}

/** Opens the playground. Its first worker gets `module`, and later workers get the real module. */
async function openWith(page: Page, module: string): Promise<void> {
  await page.addInitScript((broken) => {
    const post = Worker.prototype.postMessage as (this: Worker, message: object) => void;
    let isFirst = true;
    Worker.prototype.postMessage = function (this: Worker, message: object) {
      post.call(this, isFirst ? { module: broken } : message);
      isFirst = false;
      if ('request' in message) document.documentElement.dataset.asked = 'yes';
    };
  }, module);
  await page.goto(`${writePlayground().url}#new`);
}

async function expectWorkingPage(page: Page): Promise<void> {
  await page.evaluate(() => (location.hash = '#library=leader-crash'));
  await expect(page.getByRole('button', { name: 'Next', exact: true })).toBeVisible();
  // The failed worker must have ended, or an endless loop would keep a processor busy.
  await expect.poll(() => page.workers().length).toBe(1);
}

for (const [failure, module, message] of [
  ['traps', brokenModule(TRAP), 'The simulator failed: RuntimeError: unreachable'],
  ['runs out of memory', brokenModule(EXIT_WITHOUT_MEMORY), 'needs more memory than the playground allows'],
  ['has another data format', brokenModule(TRAP, 63), `format 63, but the page reads format ${DATA_FORMAT}`],
  ['is damaged', 'AAAA', 'The simulator could not start'],
]) {
  test(`the page explains a module that ${failure}, and starts a new worker`, async ({ page }) => {
    await openWith(page, module);
    await expect(page.getByText(message).first()).toBeVisible();
    await expectWorkingPage(page);
  });
}

test('the page stops a request that takes too long', async ({ page }) => {
  await page.clock.install();
  await openWith(page, brokenModule(ENDLESS_LOOP));
  await expect(page.locator('html')).toHaveAttribute('data-asked', 'yes');
  await page.clock.fastForward(10_000);
  await expect(page.getByText('The playground stopped the run after 10 seconds.').first()).toBeVisible();
  await expectWorkingPage(page);
});

test('a newer run replaces a run that does not end, long before the time limit', async ({ page }) => {
  await page.clock.install();
  await openWith(page, brokenModule(ENDLESS_LOOP));
  await expect(page.locator('html')).toHaveAttribute('data-asked', 'yes');
  await page.clock.pauseAt(await page.evaluate(() => Date.now() + 1000));
  await page.evaluate(() => (location.hash = '#library=leader-crash'));
  // The page's clock moves only here, and by less than the time limit in all.
  const next = page.getByRole('button', { name: 'Next', exact: true });
  let steps = 0;
  await expect(async () => {
    if (steps++ < 20) await page.clock.runFor(300);
    expect(await next.count()).toBe(1);
  }).toPass({ intervals: [200], timeout: 20_000 });
});

test('the real module refuses an endless scenario from a link', async ({ page }) => {
  const text = JSON.stringify({ cluster: { mode: 'kraft', brokers: 3 }, until: '24h' });
  await page.goto(`${writePlayground().url}#s=${deflateSync(text).toString('base64url')}`);
  await expect(page.getByText("the playground's limit of 250,000 events").first()).toBeVisible();
  await expectWorkingPage(page);
});
