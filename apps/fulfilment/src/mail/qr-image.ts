import { constants, crc32, deflateSync } from 'node:zlib';
import { encodeQR } from 'qr';

/** A pixel takes one bit, so a module is one byte wide. */
const MODULE_PIXELS = 8;
/** The quiet zone of the standard. It is white in the image, because mail programs may have a dark background. */
const BORDER_MODULES = 4;
/**
 * A mask breaks up uniform areas, and scanners read all eight of them. A ticket code is random and has no such areas, so
 * the search for the best mask would only take time.
 */
const MASK = 2;
const SIGNATURE = Buffer.from('\x89PNG\r\n\x1a\n', 'latin1');
/** One bit per pixel, grey, and the defaults for compression, filters and interlacing. */
const FORMAT = Buffer.from([1, 0, 0, 0, 0]);
/** A line of zeros behind this filter repeats the line above it. */
const FILTER_UP = 2;
const WHITE = 0xff;
/** The defaults take several times as long, to save a few hundred bytes. An image fits into one chunk. */
const COMPRESSION = { level: constants.Z_BEST_SPEED, strategy: constants.Z_FIXED, chunkSize: 1024 };

/**
 * Returns a QR code as PNG, because mail programs do not show SVG. A general encoder works on whole bytes per pixel, which
 * would be almost half of the CPU time of a mail.
 */
export function qrImage(text: string): Buffer {
  const modules = encodeQR(text, 'raw', { ecc: 'medium', border: BORDER_MODULES, mask: MASK });
  const width = uint32(modules.length * MODULE_PIXELS);
  // The first byte of a line is its filter, where 0 means none.
  const lineBytes = 1 + modules.length;
  const pixels = Buffer.alloc(modules.length * MODULE_PIXELS * lineBytes);
  modules.forEach((row, y) => {
    const start = y * MODULE_PIXELS * lineBytes;
    for (let x = 0; x < row.length; x += 1) if (!row[x]) pixels[start + 1 + x] = WHITE;
    for (let line = 1; line < MODULE_PIXELS; line += 1) pixels[start + line * lineBytes] = FILTER_UP;
  });
  const chunks = [chunk('IHDR', width, width, FORMAT), chunk('IDAT', deflateSync(pixels, COMPRESSION)), chunk('IEND')];
  return Buffer.concat([SIGNATURE, ...chunks]);
}

function chunk(type: string, ...data: readonly Buffer[]): Buffer {
  const content = Buffer.concat([Buffer.from(type), ...data]);
  return Buffer.concat([uint32(content.length - type.length), content, uint32(crc32(content))]);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
