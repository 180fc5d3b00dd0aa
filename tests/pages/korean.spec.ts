// The beginner's path in Korean. korean_sentences.spec.ts checks the sentences of many more runs without a browser.
import type { Page } from '@playwright/test';
import { expect, picturePath, test, writePlayground } from './fixture.ts';
import { button, curtain, sentence } from './stage.ts';

const TRIALS = { timeout: 120_000 };

/** The lines with two English words in a row. */
function englishLines(page: Page): Promise<string[]> {
  return page.evaluate(() => [...document.querySelectorAll<HTMLElement>('.shell, dialog')]
    .flatMap((part) => part.innerText.split('\n'))
    .filter((line) => /(?<![\w.=-])[a-z]{2,} [a-z]{2,}\b(?![.=])/.test(line)));
}

for (const size of [{ width: 390, height: 664 }, { width: 1280, height: 720 }]) {
  test(`at ${size.width} pixels a fault leads from the first screen to a remedy in Korean`, async ({ page }) => {
    const check = async (name: string) => {
      expect.soft(await englishLines(page), name).toEqual([]);
      await page.screenshot({ path: picturePath(`korean-${size.width}-${name}`) });
    };
    await page.setViewportSize(size);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.goto(`${writePlayground().url}#home&lang=ko`);
    await page.locator('.live [data-node="b2"]').click();
    await check('1-menu');
    await page.keyboard.press('Escape');
    await page.getByRole('link', { name: '직접 장애 일으켜 보기' }).click();
    await expect(button(page, '더 보기 (영어)')).toBeVisible();
    await check('2-opening');
    await page.locator('[data-node="b2"]').click();
    await page.getByRole('dialog').locator('.item').nth(1).click();
    await expect(sentence(page)).toContainText('b2');
    for (let step = 0; await button(page, '다음').isEnabled(); step++) {
      await check(`3-step-${String(step).padStart(2, '0')}`);
      await button(page, '다음').click();
    }
    await check('4-outcome');
    await curtain(page).locator('.btn.go').click();
    await expect(page.locator('.remedy .btn.go').first()).toBeInViewport(TRIALS);
    await check('5-remedies');
  });
}
