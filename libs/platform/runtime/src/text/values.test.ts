// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseAddresses, parseBaseUrl, parseUrl } from './addresses.ts';
import { InputError } from './input-error.ts';
import { parseList, parseNumberList } from './lists.ts';
import { parseBoolean, parseChoice, parseInteger, parseLong, parseNumber } from './numbers.ts';
import { parseDate, parseDuration, parseSize } from './quantities.ts';

const MANY_RUNS = { numRuns: 2000 };

/** Each parser, with texts and their values, and with texts and a part of their errors. */
const PARSERS: Record<string, [(text: string) => unknown, Record<string, unknown>, Record<string, string>]> = {
  boolean: [parseBoolean, { True: true, FALSE: false, on: true, n: false }, { '': 'true or false', tru: 'boolean' }],
  choice: [(text) => parseChoice(text, ['gzip', 'lz4']), { GZIP: 'gzip' }, { zip: 'one of gzip, lz4' }],
  integer: [
    (text) => parseInteger(text, { min: -1 }),
    { '+007': 7, '−1': -1, '1e4': 10_000, '10_000': 10_000, '10\u202f000': 10_000, '10.0': 10 },
    {
      '': 'not a whole number',
      '10,000': 'ambiguous',
      '10.000': 'write 10000 or 10',
      '1,000,000': 'omit separators',
      '1.5': 'not a whole number',
      '-2': 'at least -1',
      '9007199254740993': 'too large',
    },
  ],
  long: [parseLong, { '9223372036854775807': 2n ** 63n - 1n }, { '9223372036854775808': '64 bits' }],
  number: [
    (text) => parseNumber(text, { max: 2000 }),
    { '0.125': 0.125, '.5': 0.5, '2.125': 2.125 },
    { '1.125': 'ambiguous', '0,5': 'use a point', Infinity: 'not a number' },
  ],
  duration: [
    (text) => parseDuration(text, { unit: 'ms' }),
    { '20': 20, '1.500s': 1500, '1h 30m': 5_400_000, '2 Days': 172_800_000, P1DT12H: 129_600_000, 'PT0.5S': 500 },
    { '240.000': 'ambiguous', '10.000ms': 'ambiguous', '1s1h': 'not a duration', P1M: 'not a duration', '-1': 'small' },
  ],
  size: [parseSize, { '512 B': 512, '16KiB': 16_384, '1.5Mi': 1_572_864 }, { '16k': 'write 16000 or 16KiB' }],
  date: [
    parseDate,
    { '2028-02-29': Date.UTC(2028, 1, 29), '2026-05-01 18:00:00.5+0200': Date.UTC(2026, 4, 1, 16, 0, 0, 500) },
    { '2099-02-30T18:00:00': 'calendar', '2026-05-01T25:00': 'calendar', '01/02/2026': 'ambiguous' },
  ],
  addresses: [
    (text) => parseAddresses(text).map(({ host, port }) => `${host} ${port}`),
    { 'SASL_SSL://a:1, [::1]:2,': ['a 1', '::1 2'] },
    { a: 'no port', 'a:0': '1 to 65535', 'a:1;b:2': 'commas', 'u:secret@a:1': '"…@a:1"', 'http://a:1': 'HTTP' },
  ],
  URL: [
    (text) => parseUrl(text, ['postgres']),
    { 'postgres://u@/d?host=/run': 'postgres://u@/d?host=/run' },
    { 'postgres://u:1#b@h/d': '%23', 'h:5432': 'postgres://', 'postgres://h:x': 'port' },
  ],
  'base URL': [parseBaseUrl, { 'http://a:1/b/': 'http://a:1/b' }, { 'http://a?b': 'query' }],
  list: [parseList, { 'a, b,,c': ['a', 'b', 'c'] }, {}],
  'list of numbers': [parseNumberList, { '0,100,200': ['0', '100', '200'] }, { '5,10,000': 'write 10000' }],
};

describe.each(Object.entries(PARSERS))('the parser of a %s', (_, [parse, values, errors]) => {
  function expectResultOrNamedError(text: string): void {
    let value: unknown;
    try {
      value = parse(text);
    } catch (error) {
      expect(error).toBeInstanceOf(InputError);
      expect(String(error)).toMatch(/^\P{Cc}{1,500}$/u);
    }
    expect(value).not.toBeNaN();
  }

  it('reads values, also within spaces and quotes', () => {
    for (const [text, value] of Object.entries(values)) {
      for (const typed of [text, `\u00a0${text} \r`, `"${text}"`, `“${text}”\u200b`])
        expect(parse(typed)).toEqual(value);
    }
  });

  it('says why it refuses a text', () => {
    for (const [text, message] of Object.entries(errors)) expect(() => parse(text)).toThrow(message);
  });

  it('gives a result or a named error for any text', async () => {
    const pieces = [...Object.keys({ ...values, ...errors }), ...'0019.,-:e_ /@#"\x1b'.split('')];
    const texts = fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.string({ unit: fc.constantFrom(...pieces), maxLength: 4 }),
    );
    await fc.assert(fc.property(texts, expectResultOrNamedError), MANY_RUNS);
  });

  // Quadratic work on a million characters would take hours.
  it('takes linear time', () => {
    for (const unit of ['1', ' ', '/', 'a', ',111']) {
      const run = unit.repeat(1_000_000 / unit.length);
      for (const start of ['1', 'http://a/']) expectResultOrNamedError(`${start}${run}!`);
    }
  });
});

it('reads every 64-bit integer exactly', async () => {
  const longs = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n);
  await fc.assert(
    fc.property(longs, (long) => parseLong(String(long)) === long),
    MANY_RUNS,
  );
});

it('never reads a number with separators of thousands as another number', async () => {
  const locales = fc.constantFrom('en-US', 'de-DE', 'de-CH', 'fr-FR', 'en-IN');
  await fc.assert(
    fc.property(fc.oneof(fc.nat(), fc.nat(999_999)), locales, (number, locale) => {
      try {
        return parseNumber(number.toLocaleString(locale)) === number;
      } catch (error) {
        return error instanceof InputError;
      }
    }),
    MANY_RUNS,
  );
});
