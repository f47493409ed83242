/** Pure readers of text and typed values. They use no API of Node.js, so pure cores and web pages can import them. */
export {
  formatAddress,
  type HostAndPort,
  parseAddress,
  parseAddresses,
  parseBaseUrl,
  parseUrl,
} from './text/addresses.ts';
export { decodeCharacters, decodeText, detectEncoding } from './text/decode-text.ts';
export { InputError, inputAt, quoted } from './text/input-error.ts';
export { parseList, parseNumberList } from './text/lists.ts';
export { parseBoolean, parseChoice, parseInteger, parseLong, parseNumber } from './text/numbers.ts';
export { parseProperties } from './text/properties.ts';
export { formatSize, parseDate, parseDuration, parseSize } from './text/quantities.ts';
export { bareValue, trimSpaces } from './text/spaces.ts';
export { terminalLines, terminalText } from './text/terminal-text.ts';
