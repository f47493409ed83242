/** Pure readers of text and typed values. They use no API of Node.js, so the client can import them alone. */
export {
  formatAddress,
  type HostAndPort,
  parseAddress,
  parseAddresses,
  parseBaseUrl,
  parseUrl,
} from './text/addresses.ts';
export { decodeText } from './text/decode-text.ts';
export { FileContentError, InputError, inputAt, invalidValue, quoted } from './text/input-error.ts';
export { isEncodedKey } from './text/encoded-key.ts';
export { parseJson } from './text/json.ts';
export { parseList, parseNumberList } from './text/lists.ts';
export { type Bounds, parseBoolean, parseChoice, parseInteger, parseLong, parseNumber } from './text/numbers.ts';
export { describeHiddenLines, isPrintableName } from './text/property-names.ts';
export { formatSize, parseDate, parseDuration, parseSize } from './text/quantities.ts';
export { bareValue, trimSpaces } from './text/spaces.ts';
export { terminalLines, terminalText } from './text/terminal-text.ts';
