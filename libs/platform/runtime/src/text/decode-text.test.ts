import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeText } from './decode-text.ts';
import { InputError } from './input-error.ts';
import { parseJson } from './json.ts';
import { terminalLines, terminalText } from './terminal-text.ts';

describe('decodeText', () => {
  it.each(['', '\ufeff'])('reads any lines with any line ending, after %j', async (mark) => {
    const line = fc
      .string({ unit: fc.constantFrom(...'a= üß€김一\ufffd'.split(''), '😀'), maxLength: 4 })
      .map((end) => `some.key.${end}`);
    const ending = fc.constantFrom('\n', '\r\n', '\r', '\r\r\n');
    await fc.assert(
      fc.property(fc.array(line), ending, (lines, end) => {
        expect(decodeText(Buffer.from(mark + lines.join(end)), 'f')).toBe(lines.join('\n'));
      }),
    );
  });

  it.each([
    ['Windows-1250', Buffer.from('P\xf8\xedzem\xed', 'latin1')],
    ['Windows-1252 in one line', Buffer.concat([Buffer.from('김\n'), Buffer.from('Größe\n', 'latin1')])],
    ['UTF-16', Buffer.from('\ufeffa=1', 'utf16le')],
    ['UTF-16 without a BOM', Buffer.from('a=1', 'utf16le')],
    ['a workbook', Buffer.from('PK\x03\x04\x14\0')],
  ])('refuses %s', (_, bytes) => {
    expect(() => decodeText(bytes, 'f')).toThrow(/^f is not text in UTF-8; .*"CSV UTF-8"/);
  });
});

describe('a JSON file', () => {
  it('gives a result or a named error for any bytes', async () => {
    const syntax = fc.string({ unit: fc.constantFrom(...'a.:\\u0 \t\r\n"[{,\x1b\xa0'.split('')) });
    const files = fc.oneof(
      fc.uint8Array({ maxLength: 200 }),
      syntax.map((text) => Buffer.from(text)),
    );
    await fc.assert(
      fc.property(files, (bytes) => {
        try {
          parseJson(decodeText(bytes, 'some.file'), 'some.file');
        } catch (error) {
          expect(error).toBeInstanceOf(InputError);
          expect(String(error)).toMatch(/^InputError: some\.file\P{Cc}+$/u);
        }
      }),
      { numRuns: 1000 },
    );
  });

  it('has the place of an error in its message', () => {
    expect(() => parseJson('{\n"a": 1,\n}', 'f')).toThrow('f, line 3: Expected double-quoted property name');
  });
});

it('terminalText escapes all that controls a terminal', () => {
  expect(terminalText('a\x1b[31m\n\x9b\u202eü')).toBe(String.raw`a\x1b[31m\n\x9b\u202e` + 'ü');
  expect(terminalLines('a\tb\r\n')).toBe('a\tb\\r\n');
});
