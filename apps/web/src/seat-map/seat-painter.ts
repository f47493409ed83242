/**
 * Paints seats on a canvas, from pictures that are made once per zoom level. A change of a seat repaints only that seat. A
 * change of the view repaints all visible seats: copying 20,000 pictures pixel by pixel takes a fraction of the time of
 * 20,000 calls of `drawImage`.
 */
import { type HallLayout, SEAT_PITCH, type SeatFlag, seatFlags } from '@seatlog/seating-plans';
import { contextOf, priceColour, priceColourNumber, type MapColours, type MapTheme } from './map-theme.ts';
import type { MapView } from './map-view.ts';
import { flagSigns, seatShapes, tick, type SeatLook } from './seat-shapes.ts';

/** Free seats show their numbers if seats are at least this far apart, in pixels. */
const MIN_PITCH_OF_NUMBERS = 30;
const FLAG = 16;

interface Picture {
  readonly canvas: HTMLCanvasElement;
  /** Width and height in pixels. Reading them from the canvas for each seat would be slow. */
  readonly size: number;
  /** The pixels that are not transparent, row by row. */
  readonly pixels: Uint32Array;
  /** For each of them, its distance from the picture's first pixel on the map's canvas. */
  readonly offsets: Int32Array;
}

export class SeatPainter {
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  readonly #layout: HallLayout;
  readonly #lookOf: (seat: number) => SeatLook;
  readonly #theme: MapTheme;
  readonly #xs: Float32Array;
  readonly #ys: Float32Array;
  /** How each seat looks when it is free: its colour, plus `FLAG` times its first flag, counted from 1. */
  readonly #styles: Uint8Array;
  /** Pictures of a seat, keyed by its look, and for free seats by their style. */
  readonly #pictures = new Map<SeatLook | number, Picture>();
  /** Reused for each zoom level, because creating a canvas takes longer than drawing a seat. */
  readonly #pictureContexts = new Map<SeatLook | number, CanvasRenderingContext2D>();
  #image = new ImageData(1, 1);
  #view: MapView = { scale: 1, x: 0, y: 0 };
  #pixelRatio = 1;
  /** Canvas pixels per unit of the hall. */
  #scale = 0;

  constructor(canvas: HTMLCanvasElement, layout: HallLayout, lookOf: (seat: number) => SeatLook, theme: MapTheme) {
    this.#canvas = canvas;
    this.#context = contextOf(canvas);
    this.#layout = layout;
    this.#lookOf = lookOf;
    this.#theme = theme;
    const { positions } = layout;
    this.#xs = new Float32Array(positions.length);
    this.#ys = new Float32Array(positions.length);
    this.#styles = new Uint8Array(positions.length);
    positions.forEach(({ x, y }, seat) => {
      const [flag] = layout.flagsOf(seat);
      const sign = flag === undefined ? 0 : FLAG * (seatFlags.indexOf(flag) + 1);
      this.#xs[seat] = x;
      this.#ys[seat] = y;
      this.#styles[seat] = priceColourNumber(layout.priceClassOf(seat)?.rank ?? 1) + sign;
    });
  }

  paint(view: MapView, pixelRatio: number): void {
    this.#view = view;
    this.#pixelRatio = pixelRatio;
    const { width, height } = this.#canvas;
    if (this.#scale !== view.scale * pixelRatio || this.#image.width !== width) this.#pictures.clear();
    this.#scale = view.scale * pixelRatio;
    if (this.#image.width !== width || this.#image.height !== height) this.#image = new ImageData(width, height);
    const pixels = new Uint32Array(this.#image.data.buffer);
    pixels.fill(0);
    const numbered: number[] = [];
    const hasNumbers = this.#hasNumbers;
    const margin = SEAT_PITCH * this.#scale;
    for (let seat = 0; seat < this.#xs.length; seat += 1) {
      const { x, y } = this.#toPixels(seat);
      if (x < -margin || y < -margin || x > width + margin || y > height + margin) continue;
      const look = this.#lookOf(seat);
      const picture = this.#pictureOf(look, seat);
      copyPicture(picture, pixels, width, Math.round(x - picture.size / 2), Math.round(y - picture.size / 2));
      if (look === 'free' && hasNumbers) numbered.push(seat);
    }
    this.#context.putImageData(this.#image, 0, 0);
    if (!hasNumbers) return;
    // Whole sizes, because the browser shapes all texts again for each new one.
    this.#context.font = `700 ${Math.round(8.6 * this.#scale)}px ${this.#theme.font}`;
    this.#context.fillStyle = this.#theme.colours.card;
    this.#context.textAlign = 'center';
    this.#context.textBaseline = 'middle';
    for (const seat of numbered) this.#paintNumber(seat);
  }

  repaint(seats: readonly number[]): void {
    // Covers the largest shape, but not those of the neighbours.
    const half = Math.ceil(10.5 * this.#scale);
    for (const seat of seats) {
      // Standing room is not drawn.
      if (seat >= this.#xs.length) continue;
      const { x, y } = this.#toPixels(seat);
      const look = this.#lookOf(seat);
      const { canvas } = this.#pictureOf(look, seat);
      const left = Math.round(x - canvas.width / 2);
      const top = Math.round(y - canvas.height / 2);
      const toEdge = canvas.width / 2 - half;
      this.#context.clearRect(left + toEdge, top + toEdge, 2 * half, 2 * half);
      this.#context.drawImage(canvas, left, top);
      if (look === 'free' && this.#hasNumbers) this.#paintNumber(seat);
    }
  }

  get #hasNumbers(): boolean {
    return SEAT_PITCH * this.#view.scale >= MIN_PITCH_OF_NUMBERS;
  }

  #paintNumber(seat: number): void {
    if ((this.#styles[seat] ?? 0) > FLAG) return;
    const { x, y } = this.#toPixels(seat);
    this.#context.fillText(this.#layout.labelOf(seat), x, y + 0.7 * this.#scale, 15 * this.#scale);
  }

  #toPixels(seat: number): { readonly x: number; readonly y: number } {
    const { scale, x, y } = this.#view;
    return {
      x: ((this.#xs[seat] ?? 0) * scale + x) * this.#pixelRatio,
      y: ((this.#ys[seat] ?? 0) * scale + y) * this.#pixelRatio,
    };
  }

  #pictureOf(look: SeatLook, seat: number): Picture {
    const style = this.#styles[seat] ?? 1;
    const key = look === 'free' ? style : look;
    const known = this.#pictures.get(key);
    if (known !== undefined) return known;
    const context =
      this.#pictureContexts.get(key) ?? contextOf(document.createElement('canvas'), { willReadFrequently: true });
    this.#pictureContexts.set(key, context);
    const { canvas } = context;
    const size = 2 * Math.ceil((SEAT_PITCH / 2) * this.#scale);
    canvas.width = canvas.height = size;
    context.translate(size / 2, size / 2);
    context.scale(this.#scale, this.#scale);
    drawSeat(context, look, style % FLAG, seatFlags[Math.floor(style / FLAG) - 1], this.#theme.colours);
    const picture = { canvas, size, ...readPixels(context, size, this.#image.width) };
    this.#pictures.set(key, picture);
    return picture;
  }
}

/** `width` is that of the map's canvas. */
function readPixels(
  context: CanvasRenderingContext2D,
  size: number,
  width: number,
): Pick<Picture, 'pixels' | 'offsets'> {
  const pixels = new Uint32Array(context.getImageData(0, 0, size, size).data.buffer);
  const offsets = new Int32Array(pixels.length);
  let count = 0;
  for (let index = 0; index < pixels.length; index += 1) {
    if (pixels[index] === 0) continue;
    pixels[count] = pixels[index] ?? 0;
    offsets[count++] = Math.floor(index / size) * width + (index % size);
  }
  return { pixels: pixels.subarray(0, count), offsets };
}

function copyPicture(picture: Picture, target: Uint32Array, width: number, left: number, top: number): void {
  const { size, pixels, offsets } = picture;
  const start = top * width + left;
  const isCut = left < 0 || left + size > width || top < 0 || start + size * width > target.length;
  if (isCut) return copyCutPicture(picture, target, width, left, start);
  for (let index = 0; index < pixels.length; index += 1) target[start + (offsets[index] ?? 0)] = pixels[index] ?? 0;
}

function copyCutPicture(
  { pixels, offsets }: Picture,
  target: Uint32Array,
  width: number,
  left: number,
  start: number,
): void {
  for (let index = 0; index < pixels.length; index += 1) {
    const offset = offsets[index] ?? 0;
    const x = left + (offset % width);
    const at = start + offset;
    if (x >= 0 && x < width && at >= 0 && at < target.length) target[at] = pixels[index] ?? 0;
  }
}

function drawSeat(
  context: CanvasRenderingContext2D,
  look: SeatLook,
  priceClass: number,
  flag: SeatFlag | undefined,
  colours: MapColours,
): void {
  const colourOf = {
    free: priceColour(colours, priceClass),
    held: colours.held,
    sold: colours.sold,
    closed: colours.sold,
    yours: colours['accent-fill'],
  };
  const draw = ({ path, line }: { readonly path: string; readonly line: number }, colour: string) => {
    context.fillStyle = context.strokeStyle = colour;
    context.lineWidth = line;
    context[line === 0 ? 'fill' : 'stroke'](new Path2D(path));
  };
  context.lineCap = context.lineJoin = 'round';
  draw(seatShapes[look], colourOf[look]);
  if (look === 'free' && flag !== undefined) draw(flagSigns[flag], colours.card);
  if (look === 'yours') draw(tick, colours['on-accent']);
}
