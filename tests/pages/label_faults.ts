import type { Page } from '@playwright/test';

/** Runs in the page, so it can use nothing outside itself. */
function findLabelFaults(selector: string): string[] {
  const BOXES = '.cell, .card, .pill, .client-pill, .tile, .lead, .replica > .frame, .drawing, .band, .log-menu, '
    + '.rack-box, .copy, .broker-card, .client-box, .chart-key, .plot';
  const SHAPES = '.cell, .card, .pill, .client-pill, .ring, .post, .cross, .bolt, .tip, .log-menu, select';
  const SLACK = 1;
  const root = document.querySelector(selector);
  if (!root) return [`the page has no ${selector}`];

  const labels: { text: string; element: Element; node: Node; rect: DOMRect }[] = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const [element, text] = [node.parentElement!, node.textContent!.trim()];
    if (text === '' || element.closest('select, .unseen')) continue;
    if (getComputedStyle(element).visibility === 'hidden') continue;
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
  const isSeen = (element: Element) => element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
  const shapes = [...root.querySelectorAll(SHAPES)].filter(isSeen)
    .map((shape) => ({ shape, rect: shape.getBoundingClientRect() }));

  // On a phone, the time bar has no label between two stops.
  const faults = labels.length === 0 && selector.startsWith('.cluster') ? ['the picture has no labels'] : [];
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
  // The text of a select has no boxes to measure, so a copy without limits shows how wide the select should be.
  for (const select of [...root.querySelectorAll('select')].filter(isSeen)) {
    const copy = select.cloneNode(true) as HTMLSelectElement;
    copy.selectedIndex = select.selectedIndex;
    copy.style.cssText = 'position: fixed; width: max-content; max-width: none';
    select.after(copy);
    const needed = copy.offsetWidth;
    copy.remove();
    if (needed > select.offsetWidth + SLACK) faults.push(`"${select.selectedOptions[0].text}" is cut off in its menu`);
  }
  return [...new Set(faults)];
}

const PARTS = ['.top', '.cluster, .whole, .both-runs', '.charts, .time-bar'];

/** Lists the labels of the header, the picture and the time bar that overlap, leave their box, or are cut off. */
export async function labelFaults(page: Page, parts = PARTS): Promise<string[]> {
  // The picture fits itself to a new window or moment within a frame.
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  return (await Promise.all(parts.map((part) => page.evaluate(findLabelFaults, part)))).flat();
}

/** Whether the picture shows the first server that the sentence names, or else the counts of the Cluster view. */
export function isSubjectVisible(page: Page): Promise<boolean> {
  return page.evaluate(() => {
    const picture = document.querySelector('.view-picture')!;
    const name = /\b[bc]\d+\b/.exec(document.querySelector('.sentence')!.textContent!)?.[0];
    const subject = picture.querySelector(name ? `[data-node="${name}"]` : '.summary');
    if (!subject) return name === undefined;
    const [inner, outer] = [subject.getBoundingClientRect(), picture.getBoundingClientRect()];
    return inner.height > 0 && inner.top >= outer.top - 1 && inner.bottom <= outer.bottom + 1;
  });
}
