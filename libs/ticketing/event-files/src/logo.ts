/** Checks an organiser's logo by its content. Only PNG and JPEG pass: mail programs show them, and they run no scripts. */
import { hash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { formatSize, invalidValue } from '@seatlog/runtime';
import type { Logo } from '@seatlog/seating-plans';
import { MAX_LOGO_BYTES, MAX_LOGO_PIXELS } from './limits.ts';

type Size = Pick<Logo, 'width' | 'height'>;

const PNG_SIGNATURE = Buffer.from('89504e470d0a1a0a', 'hex');
const JPEG_SIGNATURE = Buffer.from('ffd8ff', 'hex');
/** Baseline, extended and progressive frames. Browsers show no others. */
const JPEG_FRAMES = new Set([0xc0, 0xc1, 0xc2]);
const JPEG_SCAN = 0xda;
const JPEG_END = Buffer.from('ffd9', 'hex');
const HINT = `save it as a still PNG or JPEG of at most ${MAX_LOGO_PIXELS} × ${MAX_LOGO_PIXELS} pixels and ${formatSize(MAX_LOGO_BYTES)}`;

/** Throws an `InputError` unless the file is a whole image within the limits, and nothing else. */
export function describeLogo(name: string, content: Uint8Array): Logo {
  const bytes = Buffer.from(content.buffer, content.byteOffset, content.length);
  if (bytes.length > MAX_LOGO_BYTES) throw invalidValue(name, 'is too large', HINT);
  const startsWith = (signature: Buffer): boolean => bytes.subarray(0, signature.length).equals(signature);
  const format = startsWith(PNG_SIGNATURE) ? 'png' : startsWith(JPEG_SIGNATURE) ? 'jpeg' : null;
  if (format === null) throw invalidValue(name, 'is not a PNG or JPEG image', HINT);
  const size = format === 'png' ? sizeOfPng(bytes) : sizeOfJpeg(bytes);
  if (size === null) throw invalidValue(name, 'is damaged or animated, or has other data after the image', HINT);
  const { width, height } = size;
  if (Math.min(width, height) === 0 || Math.max(width, height) > MAX_LOGO_PIXELS)
    throw invalidValue(name, `has ${width} × ${height} pixels`, HINT);
  return { format, width, height, digest: hash('sha256', bytes).slice(0, 16) };
}

/** A chunk has its length, its type, its data, and a checksum of the last two. */
function sizeOfPng(bytes: Buffer): Size | null {
  const types: string[] = [];
  for (let at = PNG_SIGNATURE.length; at < bytes.length;) {
    if (at + 12 > bytes.length) return null;
    const end = at + 8 + bytes.readUInt32BE(at);
    if (end + 4 > bytes.length || crc32(bytes.subarray(at + 4, end)) !== bytes.readUInt32BE(end)) return null;
    types.push(bytes.toString('latin1', at + 4, at + 8));
    at = end + 4;
  }
  const isWhole = types[0] === 'IHDR' && types.includes('IDAT') && types.indexOf('IEND') === types.length - 1;
  // `acTL` announces an animation.
  return isWhole && !types.includes('acTL') ? { width: bytes.readUInt32BE(16), height: bytes.readUInt32BE(20) } : null;
}

/** A segment has 0xff, its type, and its length. The pixels follow the first scan segment, and never contain the end mark. */
function sizeOfJpeg(bytes: Buffer): Size | null {
  let size: Size | null = null;
  for (let at = 2; at + 9 <= bytes.length && bytes[at] === 0xff; at += 2 + bytes.readUInt16BE(at + 2)) {
    const type = bytes.readUInt8(at + 1);
    if (JPEG_FRAMES.has(type)) size = { height: bytes.readUInt16BE(at + 5), width: bytes.readUInt16BE(at + 7) };
    if (type === JPEG_SCAN) return bytes.indexOf(JPEG_END, at) === bytes.length - JPEG_END.length ? size : null;
  }
  return null;
}
