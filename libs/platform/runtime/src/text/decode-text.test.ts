// @module-tag long
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeText } from './decode-text.ts';
import { InputError } from './input-error.ts';
import { parseJson } from './json.ts';
import { terminalLines, terminalText } from './terminal-text.ts';

const SEEDED = { seed: 23, numRuns: 1000 };
const utf16 = (text: string) => Buffer.from(text, 'utf16le');
const ENCODERS = {
  'UTF-8': (text: string) => Buffer.from(text),
  'UTF-8 with a BOM': (text: string) => Buffer.from(`\ufeff${text}`),
  'UTF-16LE': utf16,
  'UTF-16LE with a BOM': (text: string) => utf16(`\ufeff${text}`),
  'UTF-16BE': (text: string) => utf16(text).swap16(),
  'UTF-16BE with a BOM': (text: string) => utf16(`\ufeff${text}`).swap16(),
};

describe('decodeText', () => {
  it.each(Object.entries(ENCODERS))('reads any lines in %s with any line ending', (_, encode) => {
    const line = fc
      .string({ unit: fc.constantFrom(...'a= üß€김一\ufffd'.split(''), '😀'), maxLength: 4 })
      .map((end) => `some.key.${end}`);
    const ending = fc.constantFrom('\n', '\r\n', '\r', '\r\r\n');
    fc.assert(
      fc.property(fc.array(line), ending, (lines, end) => {
        expect(decodeText(encode(lines.join(end)), 'f')).toBe(lines.join('\n'));
      }),
      SEEDED,
    );
  });

  it('reads Windows-1252, also in some lines of a file in UTF-8', () => {
    const bytes = Buffer.concat([Buffer.from('김\n'), Buffer.from('\x84Gr\xf6\xdfe\x93 \x80\x9f\n', 'latin1')]);
    expect(decodeText(bytes, 'f')).toBe('김\n„Größe“ €Ÿ\n');
  });

  it.each([
    [Buffer.from('PK\x03\x04'), 'f is a ZIP archive'],
    [Buffer.from('\xff\xfe\0\0a\0\0\0', 'latin1'), 'f is in UTF-32'],
    [utf16('\ufeffa=1').subarray(0, -1), 'not valid UTF-16'],
    [Buffer.concat([Buffer.from('node.id=1\nnum.partitions=3\n'), utf16('a=1')]), 'f, line 3 has a zero byte'],
  ])('names what is not text (%#)', (bytes, message) => {
    expect(() => decodeText(bytes, 'f')).toThrow(message);
  });
});

describe.each([['JSON', parseJson]])('a file of %s', (_, parse) => {
  function expectResultOrNamedError(bytes: Uint8Array): void {
    try {
      parse(decodeText(bytes, 'some.file'), 'some.file');
    } catch (error) {
      expect(error).toBeInstanceOf(InputError);
      expect(String(error)).toMatch(/^InputError: some\.file\P{Cc}+$/u);
    }
  }

  it('gives a result or a named error for any bytes', () => {
    const syntax = fc.string({
      unit: fc.constantFrom(...'a.=:\\u0 \t\r\n#"[{,\x1b\xa0\xef\xbb\xbf\xff\xfe'.split('')),
    });
    const bytes = fc.oneof(
      fc.uint8Array({ maxLength: 200 }),
      syntax.map((text) => Buffer.from(text, 'latin1')),
    );
    fc.assert(fc.property(bytes, expectResultOrNamedError), { ...SEEDED, numRuns: 10_000 });
  });

  // Quadratic work on half a million characters would exceed the time limit.
  it.each(['\\', ' ', 'a\\\n', '\r', '\xa0', '\xff\n', '"', 'a', 'a ,'])(
    'is read in linear time: %j repeated',
    (unit) => {
      for (const start of ['', 'a b', 'a.b=']) {
        expectResultOrNamedError(Buffer.from(`${start}${unit.repeat(Math.ceil(500_000 / unit.length))}!`, 'latin1'));
      }
    },
  );
});

it('parseJson ignores odd spaces only outside of strings, and names the line of an error', () => {
  expect(parseJson('{\u00a0"a\\"":\u2003"\u00a0"}', 'f')).toEqual({ 'a"': '\u00a0' });
  expect(() => parseJson('{\n"a": 1,\n}', 'f')).toThrow('f, line 3: Expected double-quoted property name');
});

it('terminalText escapes all that controls a terminal', () => {
  expect(terminalText('a\x1b[31m\n\x9b\u202eü')).toBe(String.raw`a\x1b[31m\n\x9b\u202e` + 'ü');
  expect(terminalLines('a\tb\r\n')).toBe('a\tb\\r\n');
});

it.for([
  ['[\n1,\n2,\n]\n\n', 4],
  ['{\n"a": “b”,\n"c": 1\n}', 2],
  ['{\r\n"a": 1,\r\n"b": True\r\n}', 3],
  ['{\n"a": tru\n}', 2],
  ['// hall\n{\n}', 1],
  ['{\n"a": [\n1,\n', 3],
] as const)('names the line of the error in the JSON %j', ([json, line]) => {
  expect(() => parseJson(json, 'f')).toThrow(`f, line ${line}: `);
});
