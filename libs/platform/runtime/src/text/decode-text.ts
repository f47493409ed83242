import { FileContentError } from './input-error.ts';

const utf8 = new TextDecoder('utf-8', { fatal: true });

/**
 * Decodes UTF-8, removes byte order marks, and converts all line endings to `\n`. Throws FILE_NOT_TEXT, with `source` as
 * the name of the file. Other encodings are refused, because their bytes do not say which one it is.
 */
export function decodeText(bytes: Uint8Array, source: string): string {
  let text: string;
  try {
    text = utf8.decode(bytes);
  } catch {
    throw notUtf8(source);
  }
  // Zero bytes are valid UTF-8, but no text has them.
  if (text.includes('\0')) throw notUtf8(source);
  // Files that were joined with `cat` have a mark at the start of each part.
  return text.replace(/\r\r\n|\r\n?/g, '\n').replace(/^\ufeff+/gm, '');
}

function notUtf8(source: string): FileContentError {
  const hint = 'save it as plain text in UTF-8, which Excel calls "CSV UTF-8"';
  return new FileContentError('FILE_NOT_TEXT', { source }, { predicate: 'is not text in UTF-8' }, hint);
}
