/**
 * Kafka prints its 16-byte ids as 22 characters of URL-safe base64 without padding. This code uses that string
 * everywhere, so that ids can be compared and used as keys.
 */
import { ProtocolError } from './protocol-error.ts';

export const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA';

const UUID_BYTES = 16;
const UUID_TEXT = /^[A-Za-z0-9_-]{22}$/;
const SLOTS = 256;

/**
 * Recent ids in both forms, because every fetch repeats the ids of its topics, and a native conversion costs more than
 * the rest of a topic's fields. A new id replaces the one in its slot.
 */
function createCache(): { readonly bytes: Buffer; readonly texts: string[] } {
  return { bytes: Buffer.alloc(SLOTS * UUID_BYTES), texts: new Array<string>(SLOTS).fill(ZERO_UUID) };
}

const recentlyRead = createCache();
const recentlyWritten = createCache();

export function uuidFromBytes(bytes: Uint8Array, position = 0): string {
  const slot = bytes[position + UUID_BYTES - 1] as number;
  const start = slot * UUID_BYTES;
  const { bytes: cached, texts } = recentlyRead;
  let differentBits = 0;
  for (let i = 0; i < UUID_BYTES; i++) differentBits |= (cached[start + i] as number) ^ (bytes[position + i] as number);
  if (differentBits !== 0) {
    cached.set(bytes.subarray(position, position + UUID_BYTES), start);
    texts[slot] = cached.toString('base64url', start, start + UUID_BYTES);
  }
  return texts[slot] as string;
}

export function writeUuid(target: Uint8Array, position: number, text: string): void {
  const slot = (31 * text.charCodeAt(19) + text.charCodeAt(20)) & (SLOTS - 1);
  const start = slot * UUID_BYTES;
  const { bytes: cached, texts } = recentlyWritten;
  if (texts[slot] !== text) {
    if (!UUID_TEXT.test(text)) {
      throw new ProtocolError('VALUE_OUT_OF_RANGE', `"${text}" is not a 22-character base64url id`);
    }
    cached.write(text, start, UUID_BYTES, 'base64url');
    texts[slot] = text;
  }
  for (let i = 0; i < UUID_BYTES; i++) target[position + i] = cached[start + i] as number;
}
