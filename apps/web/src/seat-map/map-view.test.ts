import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { clampView, fitBounds, toHall, zoomAt } from './map-view.ts';

const bounds = { left: -500, right: 500, top: -50, bottom: 750 };
const size = { width: 1000, height: 600 };

it('fits the whole hall into the view', () => {
  const view = fitBounds(bounds, size, 1);
  expect(view.scale).toBe(0.75);
  expect(toHall(view, 500, 300)).toEqual({ x: 0, y: 350 });
});

it('keeps the point under the pointer in place while zooming', async () => {
  const position = fc.record({ x: fc.nat(1000), y: fc.nat(600), factor: fc.double({ min: 0.2, max: 5, noNaN: true }) });
  await fc.assert(
    fc.property(position, ({ x, y, factor }) => {
      const view = fitBounds(bounds, size, 1);
      const [before, after] = [view, zoomAt(view, factor, x, y, view.scale)].map((each) => toHall(each, x, y));
      expect(after?.x).toBeCloseTo(before?.x ?? 0, 6);
      expect(after?.y).toBeCloseTo(before?.y ?? 0, 6);
    }),
  );
});

it('cannot be moved away from the hall', () => {
  const view = clampView({ scale: 2, x: 99_999, y: -99_999 }, bounds, size);
  expect(toHall(view, 0, 0).x).toBe(bounds.left);
  expect(toHall(view, 0, size.height).y).toBe(bounds.bottom);
});
