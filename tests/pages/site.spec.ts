// The manual as a site, opened from the disk. packaging/site/build has checked its links.
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, expectNoSidewaysScroll, ROOT, test } from './fixture.ts';
import { passTerms } from './lesson_files.ts';
import { curtain } from './stage.ts';

const SITE = `${pathToFileURL(resolve(ROOT, process.env.FENCEPOST_BUILD ?? 'build', 'site')).href}/`;

test.use({ readableFolder: SITE });

test.beforeAll(() => {
  execFileSync(resolve(ROOT, 'packaging/site/build'));
});

test("a stored link to the site's root opens the playground", async ({ page }) => {
  for (const hash of ['#new', '#library=leader-crash&t=5000']) {
    await page.goto(`${SITE}index.html${hash}`, { waitUntil: 'commit' });
    await expect(page).toHaveURL(/playground\/index\.html#/);
    await expect(page.locator('[data-node="b2"]').first()).toBeVisible();
  }
  await page.goto(`${SITE}index.html#lesson=103`, { waitUntil: 'commit' });
  await passTerms(page);
  await expect(curtain(page)).toBeVisible();
});

test('a link to a heading of the home page stays there', async ({ page }) => {
  await page.goto(`${SITE}index.html#fencepost`);
  await expect(page.locator('h1#fencepost')).toBeVisible();
});

test('the search leads to a page', async ({ page }) => {
  await page.goto(`${SITE}docs/guide/audit.html`);
  await page.getByRole('button', { name: 'Search' }).first().click();
  await page.getByPlaceholder('Search').fill('glossary');
  await page.locator('a[href*="glossary.html"][href*="h="]').first().click();
  await expect(page).toHaveURL(/docs\/reference\/glossary\.html/);
});

test('wide output and wide tables do not widen the page on a phone', async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  for (const path of ['index.html', 'docs/guide/audit.html', 'docs/evidence/kafka-bugs.html']) {
    await page.goto(SITE + path);
    await expectNoSidewaysScroll(page);
  }
});
