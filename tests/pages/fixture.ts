// Every test file takes `test` and `expect` from here.
import { AxeBuilder } from '@axe-core/playwright';
import { test as base, type Browser, expect, type Page } from '@playwright/test';

export { expect };
export * from './pages.ts';

interface BidiSession {
  send: (command: string, ...rest: unknown[]) => Promise<unknown>;
}

/** Playwright sets the colour scheme of every context, with a command that Debian's Firefox does not have yet. */
function leaveColourScheme(browser: Browser): void {
  const inner = browser as unknown as { _connection: { toImpl: (one: Browser) => { _browserSession: BidiSession } } };
  const session = inner._connection.toImpl(browser)._browserSession;
  const send = session.send.bind(session);
  session.send = (command, ...rest) =>
    (command === 'emulation.setMediaFeaturesOverride' ? Promise.resolve({}) : send(command, ...rest));
}

/** A test fails if its page logs an error, throws, opens an alert, or requests anything but a page on the disk. */
export const test = base.extend<{ readableFolder: string | null }>({
  // The URL of a folder from which the page may also load scripts and styles.
  readableFolder: [null, { option: true }],
  browser: [async ({ browser, browserName }, use) => {
    if (browserName === 'firefox') leaveColourScheme(browser);
    await use(browser);
  }, { scope: 'worker' }],
  page: async ({ page, context, readableFolder }, use) => {
    const complaints: string[] = [];
    context.on('console', (message) => message.type() === 'error' && complaints.push(message.text()));
    context.on('weberror', (error) => complaints.push(error.error().stack ?? error.error().message));
    context.on('dialog', (dialog) => {
      complaints.push(`${dialog.type()}: ${dialog.message()}`);
      void dialog.dismiss();
    });
    context.on('request', (request) => {
      const url = request.url();
      const isPage = url.startsWith('file:') && request.isNavigationRequest();
      const isReadable = readableFolder !== null && url.startsWith(readableFolder);
      if (!isPage && !isReadable && !/^(blob|data):/.test(url)) complaints.push(`request to ${url}`);
    });
    await context.setOffline(true);
    await use(page);
    expect(complaints, 'errors and requests of the page').toEqual([]);
  },
});

export const WIDTHS = [{ width: 390, height: 844 }, { width: 1280, height: 720 }, { width: 1920, height: 1080 }];

/** Fails on a serious or critical finding of axe-core in the page as it is now. */
export async function expectAccessible(page: Page): Promise<void> {
  // The default mode opens a second tab for each check. These pages have no frames, so they do not need that.
  const { violations } = await new AxeBuilder({ page }).setLegacyMode().analyze();
  const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
  expect(serious.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`)))
    .toEqual([]);
}

export async function expectNoSidewaysScroll(page: Page): Promise<void> {
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);
}
