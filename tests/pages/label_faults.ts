import type { Page } from '@playwright/test';

/** Runs in the page, so it can use nothing outside itself. */
function findLabelFaults(): string[] {
  const BOXES = '.cell, .card, .pill, .client-pill, .tile, .lead, .replica > .frame, .drawing';
  const SHAPES = '.cell, .card, .pill, .client-pill, .ring, .post, .cross, .bolt, .tip, select';
  const SLACK = 1;
  const cluster = document.querySelector('.cluster');
  if (!cluster) return ['the page has no picture'];

  const labels: { text: string; element: Element; node: Node; rect: DOMRect }[] = [];
  const walker = document.createTreeWalker(cluster, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const [element, text] = [node.parentElement!, node.textContent!.trim()];
    if (text === '' || element.closest('select')) continue;
    const range = document.createRange();
    range.selectNodeContents(node);
    // A line's box is higher than its letters.
    for (const { x, y, width, height } of range.getClientRects()) {
      if (width > 0) labels.push({ text, element, node, rect: new DOMRect(x, y + height / 6, width, height / 1.5) });
    }
  }
  const overlap = (a: DOMRect, b: DOMRect) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > SLACK
    && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > SLACK;
  const isInside = (a: DOMRect, b: DOMRect) =>
    Math.min(a.left - b.left, b.right - a.right, a.top - b.top, b.bottom - a.bottom) >= -SLACK;
  const shapes = [...cluster.querySelectorAll(SHAPES)].map((shape) => ({ shape, rect: shape.getBoundingClientRect() }));

  const faults = labels.length === 0 ? ['the picture has no labels'] : [];
  labels.forEach(({ text, element, node, rect }, i) => {
    for (const other of labels.slice(i + 1)) {
      if (other.node !== node && overlap(rect, other.rect)) faults.push(`"${text}" overlaps "${other.text}"`);
    }
    for (const { shape, rect: place } of shapes) {
      if (shape.contains(element) || !overlap(rect, place)) continue;
      faults.push(`"${text}" overlaps ${shape.getAttribute('class') ?? shape.tagName}`);
    }
    for (let box = element; box !== cluster; box = box.parentElement!) {
      const encloses = box.matches(BOXES) || getComputedStyle(box).overflowX !== 'visible';
      if (encloses && !isInside(rect, box.getBoundingClientRect())) faults.push(`"${text}" leaves ${box.className}`);
    }
  });
  return [...new Set(faults)];
}

/** Lists the labels of the picture that overlap a label or a shape, or that leave their box or are clipped by it. */
export async function labelFaults(page: Page): Promise<string[]> {
  // The picture fits itself to a new window or moment within a frame.
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  return page.evaluate(findLabelFaults);
}
