import type { IncomingHttpHeaders } from 'node:http';

/** Each matches the name of an encoding, unless its weight is 0, which refuses it (RFC 9110, 12.5.3). */
const PATTERNS = {
  br: /\bbr\b(?!\s*;\s*q=0(?![.\d]*[1-9]))/i,
  gzip: /\bgzip\b(?!\s*;\s*q=0(?![.\d]*[1-9]))/i,
} as const;

export function acceptsEncoding(headers: IncomingHttpHeaders, encoding: keyof typeof PATTERNS): boolean {
  return PATTERNS[encoding].test(headers['accept-encoding'] ?? '');
}
