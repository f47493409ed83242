/** Resolves the colours of the theme for a canvas, which does not understand custom properties. */
import type { LayoutSection } from '@seatlog/seating-plans';

const colourNames = [
  'price-1',
  'price-2',
  'price-3',
  'price-4',
  'price-5',
  'price-6',
  'price-7',
  'price-8',
  'held',
  'sold',
  'accent',
  'accent-fill',
  'on-accent',
  'paper',
  'card',
  'tint',
  'ink',
  'quiet',
  'line',
  'line-strong',
] as const;

export type MapColours = Readonly<Record<(typeof colourNames)[number], string>>;

export interface MapTheme {
  readonly colours: MapColours;
  readonly font: string;
}

/** Changes the colour of `probe` temporarily, so that the browser resolves each value. */
export function readMapTheme(probe: HTMLElement): MapTheme {
  const computed = getComputedStyle(probe);
  const colours = colourNames.map((name) => {
    probe.style.color = `var(--${name})`;
    return [name, computed.color];
  });
  probe.style.color = '';
  return { colours: Object.fromEntries(colours) as MapColours, font: computed.fontFamily };
}

export function priceColour(colours: MapColours, priceClass: number): string {
  return colours[`price-${priceColourNumber(priceClass)}`];
}

type ColourNumber = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8;

/** Halls with more than eight prices repeat the colours. */
export function priceColourNumber(priceClass: number): ColourNumber {
  return (((priceClass - 1) % 8) + 1) as ColourNumber;
}

/** A section with several prices has no colour. */
export function colourOfSection({ prices: [first, second] }: LayoutSection): ColourNumber | undefined {
  return first === undefined || second !== undefined ? undefined : priceColourNumber(first.rank);
}

export function contextOf(
  canvas: HTMLCanvasElement,
  settings?: CanvasRenderingContext2DSettings,
): CanvasRenderingContext2D {
  const context = canvas.getContext('2d', settings);
  if (context === null) throw new Error('This browser cannot paint on a canvas');
  return context;
}
