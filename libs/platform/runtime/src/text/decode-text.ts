import { FileContentError } from './input-error.ts';

export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32';

const LINE_FEED = 0x0a;
const SAMPLE_BYTES = 1024;
/** The characters 0x80 to 0x9f. The TextDecoder of some versions of Node.js decodes Windows-1252 as Latin-1. */
const WINDOWS_1252 = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
const SAVE_AS_TEXT = 'save it as plain text in UTF-8';
const SIGNATURES: readonly (readonly [start: string, format: string])[] = [
  ['PK\x03\x04', 'a ZIP archive, such as an Excel or Word file'],
  ['\xd0\xcf\x11\xe0', 'an Excel or Word file'],
  ['\x1f\x8b', 'compressed with gzip'],
  ['%PDF-', 'a PDF file'],
  ['{\\rtf', 'in Rich Text Format'],
  ['\xfe\xed\xfe\xed', 'a Java keystore'],
];

function startsWith(bytes: Uint8Array, start: string): boolean {
  for (let index = 0; index < start.length; index++) if (bytes[index] !== start.charCodeAt(index)) return false;
  return true;
}

/**
 * Detects the encoding from the first bytes of a text. UTF-16 without a byte order mark (BOM) is recognized by its
 * zero bytes. `utf-8` stands for all encodings that extend ASCII.
 */
export function detectEncoding(bytes: Uint8Array): TextEncoding {
  if (startsWith(bytes, '\xff\xfe\0\0') || startsWith(bytes, '\0\0\xfe\xff')) return 'utf-32';
  if (startsWith(bytes, '\xff\xfe')) return 'utf-16le';
  if (startsWith(bytes, '\xfe\xff')) return 'utf-16be';
  const units = Math.min(bytes.length, SAMPLE_BYTES) >> 1;
  let little = 0;
  let big = 0;
  for (let unit = 0; unit < units; unit++) {
    if (bytes[2 * unit + 1] === 0) little++;
    if (bytes[2 * unit] === 0) big++;
  }
  if (little > units / 3 && big < little / 2) return 'utf-16le';
  return big > units / 3 && little < big / 2 ? 'utf-16be' : 'utf-8';
}

/**
 * Decodes UTF-8, UTF-16 or Windows-1252, removes byte order marks, and converts all line endings to `\n`. Throws
 * FILE_NOT_TEXT, with `source` as the name of the file. Other code pages are not detected, and are read as Windows-1252.
 */
export function decodeText(bytes: Uint8Array, source: string): string {
  const text = decodeCharacters(bytes, source)
    .replace(/\r\r\n|\r\n?/g, '\n')
    // Files that were joined with `cat` have a mark at the start of each part.
    .replace(/^\ufeff+/gm, '');
  // `copy /a` of Windows ends a file with Ctrl-Z.
  return text.endsWith('\x1a') ? text.slice(0, -1) : text;
}

/** Like `decodeText`, but keeps the line endings. */
export function decodeCharacters(bytes: Uint8Array, source: string): string {
  const [, format] = SIGNATURES.find(([start]) => startsWith(bytes, start)) ?? [];
  if (format !== undefined) throw notText(source, `is ${format}`);
  const encoding = detectEncoding(bytes);
  if (encoding === 'utf-32') throw notText(source, 'is in UTF-32');
  const text = encoding === 'utf-8' ? decodeSingleBytes(bytes) : decodeUtf16(bytes, encoding, source);
  const zero = text.indexOf('\0');
  if (zero === -1) return text.startsWith('\ufeff') ? text.slice(1) : text;
  const line = text.slice(0, zero).split('\n').length;
  throw notText(source, 'has a zero byte: the file is binary, or only a part of it is in UTF-16', line);
}

function notText(source: string, predicate: string, line: number | null = null): FileContentError {
  return new FileContentError('FILE_NOT_TEXT', { source, line }, { predicate }, SAVE_AS_TEXT);
}

function decodeUtf16(bytes: Uint8Array, encoding: 'utf-16le' | 'utf-16be', source: string): string {
  try {
    return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw notText(source, 'begins as UTF-16, but is not valid UTF-16');
  }
}

/** Chooses the encoding per line, because an editor may have added lines in Windows-1252 to a file in UTF-8. */
function decodeSingleBytes(file: Uint8Array): string {
  const bytes = startsWith(file, '\xef\xbb\xbf') ? file.subarray(3) : file;
  const text = utf8.decode(bytes);
  if (!text.includes('\ufffd')) return text;
  const encoder = new TextEncoder();
  let start = 0;
  const lines = text.split('\n').map((line) => {
    const end = bytes.indexOf(LINE_FEED, start);
    const lineBytes = bytes.subarray(start, end === -1 ? bytes.length : end);
    start = end + 1;
    // A replacement character in the file itself is three bytes long, and encodes to the same bytes again.
    const isUtf8 = !line.includes('\ufffd') || equalBytes(encoder.encode(line), lineBytes);
    return isUtf8 ? line : decodeWindows1252(lineBytes);
  });
  return lines.join('\n');
}

function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && left.every((byte, index) => byte === right[index]);
}

export function decodeWindows1252(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) {
    text += byte >= 0x80 && byte < 0xa0 ? WINDOWS_1252.charAt(byte - 0x80) : String.fromCharCode(byte);
  }
  return text;
}
