import type { Page } from '@playwright/test';

/** Runs in the page, so it can use nothing outside itself. */
function findLabelFaults(selector: string): string[] {
  const BOXES = '.cell, .card, .pill, .client-pill, .tile, .lead, .replica > .frame, .drawing, .band';
  const SHAPES = '.cell, .card, .pill, .client-pill, .ring, .post, .cross, .bolt, .tip, select';
  const SLACK = 1;
  const root = document.querySelector(selector);
  if (!root) return [`the page has no ${selector}`];

  const labels: { text: string; element: Element; node: Node; rect: DOMRect }[] = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const [element, text] = [node.parentElement!, node.textContent!.trim()];
    if (text === '' || element.closest('select, .unseen')) continue;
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
  const hasEllipsis = (box: Element) => {
    const { textOverflow, webkitLineClamp, lineHeight } = getComputedStyle(box);
    if (textOverflow === 'ellipsis') return box.scrollWidth > box.clientWidth;
    return webkitLineClamp !== 'none' && box.scrollHeight - box.clientHeight > parseFloat(lineHeight) / 2;
  };
  const shapes = [...root.querySelectorAll(SHAPES)].map((shape) => ({ shape, rect: shape.getBoundingClientRect() }));

  // On a phone, the time bar has no label between two stops.
  const faults = labels.length === 0 && selector === '.cluster' ? ['the picture has no labels'] : [];
  labels.forEach(({ text, element, node, rect }, i) => {
    for (const other of labels.slice(i + 1)) {
      if (other.node !== node && overlap(rect, other.rect)) faults.push(`"${text}" overlaps "${other.text}"`);
    }
    for (const { shape, rect: place } of shapes) {
      if (shape.contains(element) || !overlap(rect, place)) continue;
      faults.push(`"${text}" overlaps ${shape.getAttribute('class') ?? shape.tagName}`);
    }
    for (let box = element; box !== root; box = box.parentElement!) {
      const encloses = box.matches(BOXES) || getComputedStyle(box).overflowX !== 'visible';
      if (encloses && !isInside(rect, box.getBoundingClientRect())) faults.push(`"${text}" leaves ${box.className}`);
      if (hasEllipsis(box)) faults.push(`"${text}" ends in an ellipsis`);
    }
  });
  return [...new Set(faults)];
}

/** Lists the labels of the picture and the time bar that overlap something, leave their box, or are cut off. */
export async function labelFaults(page: Page): Promise<string[]> {
  // The picture fits itself to a new window or moment within a frame.
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  return [...await page.evaluate(findLabelFaults, '.cluster'), ...await page.evaluate(findLabelFaults, '.time-bar')];
}
