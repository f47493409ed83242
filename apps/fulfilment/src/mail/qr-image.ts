import { constants, crc32, deflateSync } from 'node:zlib';
import { encode } from 'uqr';

/** A pixel takes one bit, so a module is one byte wide. */
const MODULE_PIXELS = 8;
/** The quiet zone of the standard. It is white in the image, because mail programs may have a dark background. */
const BORDER_MODULES = 4;
/**
 * A mask breaks up uniform areas, and scanners read all eight of them. A ticket code is random and has no such areas, so
 * the search for the best mask would only take five times as long as the encoding.
 */
const MASK = 2;
const SIGNATURE = Buffer.from('\x89PNG\r\n\x1a\n', 'latin1');
/** One bit per pixel, grey, and the defaults for compression, filters and interlacing. */
const FORMAT = Buffer.from([1, 0, 0, 0, 0]);
const NO_FILTER = 0;
/** The default level takes three times as long, to save a few hundred bytes. */
const COMPRESSION = { level: constants.Z_BEST_SPEED };

/**
 * Returns a QR code as PNG, because mail programs do not show SVG. A general encoder works on whole bytes per pixel, which
 * would be almost half of the CPU time of a mail.
 */
export function qrImage(text: string): Buffer {
  const { data: modules, size } = encode(text, { ecc: 'M', border: BORDER_MODULES, maskPattern: MASK });
  const width = uint32(size * MODULE_PIXELS);
  const lines = modules.map((row) => Buffer.from([NO_FILTER, ...row.map((isDark) => (isDark ? 0 : 0xff))]));
  const pixels = Buffer.concat(lines.flatMap((line) => Array<Buffer>(MODULE_PIXELS).fill(line)));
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
