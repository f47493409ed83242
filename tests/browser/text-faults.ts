import type { Locator } from 'playwright-core';

/** Describes each text in an element that lies on other text or on a picture, or that leaves its box or the screen. */
export function textFaults(element: Locator): Promise<string[]> {
  return element.evaluate(async (root) => {
    await document.fonts.ready;
    const SLACK = 1.5;
    const faults = new Set<string>();
    /** What is scrolled out of one element does not lie on what follows it, and neither does what passes behind a sticky one. */
    const scrollerOf = (inner: Element | null): Element | null => {
      if (inner === null) return null;
      const { overflowY, position } = getComputedStyle(inner);
      return overflowY === 'auto' || position === 'sticky' ? inner : scrollerOf(inner.parentElement);
    };
    const boxes = [...root.querySelectorAll('img, svg')].map((picture) => {
      const { left, right, top, bottom } = picture.getBoundingClientRect();
      return { name: 'a picture', scroller: scrollerOf(picture), left, right, top, bottom };
    });
    for (const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT); walker.nextNode();) {
      const { textContent, parentElement } = walker.currentNode;
      const name = `"${textContent?.slice(0, 30)}"`;
      if (!textContent?.trim() || !parentElement?.checkVisibility() || parentElement.closest('.sr-only, svg')) continue;
      const scroller = scrollerOf(parentElement);
      const range = document.createRange();
      range.selectNode(walker.currentNode);
      for (const { left, right, top, height } of range.getClientRects()) {
        // The middle of the line, because its box is taller than its letters.
        const line = { name, scroller, left, right, top: top + height / 5, bottom: top + (4 * height) / 5 };
        for (const box of boxes.filter((each) => each.scroller === scroller)) {
          const isBeside = line.left > box.right - SLACK || box.left > line.right - SLACK;
          if (!isBeside && line.top < box.bottom && box.top < line.bottom) faults.add(`${name} lies on ${box.name}`);
        }
        boxes.push(line);
        let canScroll = false;
        for (let parent: Element | null = parentElement; parent !== null; parent = parent.parentElement) {
          const { display, overflowY } = getComputedStyle(parent);
          if (display === 'inline' || display === 'contents') continue;
          canScroll ||= overflowY === 'auto';
          const frame = parent.getBoundingClientRect();
          const isOutside = left < frame.left - SLACK || right > frame.right + SLACK;
          if (isOutside || (!canScroll && line.bottom > frame.bottom + SLACK))
            faults.add(`${name} leaves its ${parent.localName}`);
        }
      }
    }
    return [...faults];
  });
}
