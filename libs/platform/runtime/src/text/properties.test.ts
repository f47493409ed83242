import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseProperties } from './properties.ts';

describe('parseProperties', () => {
  it('parses all three separators, comments and blank lines', () => {
    const text = '# comment\n! another\n\n  node.id = 1\nlog.dir:/data\nbroker.rack  r1\nempty=\n';
    expect([...parseProperties(text)]).toEqual([
      ['node.id', '1'],
      ['log.dir', '/data'],
      ['broker.rack', 'r1'],
      ['empty', ''],
    ]);
  });

  it('joins continued lines and keeps a hash inside a value', () => {
    const text = 'listeners=PLAINTEXT://a:1,\\\n   OTHER://b:2\nname=a#b';
    const properties = parseProperties(text);
    expect(properties.get('listeners')).toBe('PLAINTEXT://a:1,OTHER://b:2');
    expect(properties.get('name')).toBe('a#b');
  });

  it('resolves escapes, and does not continue a line that ends with an even number of backslashes', () => {
    const properties = parseProperties('a\\=b=1\nuni=\\u00e9\\tz\npath=c:\\\\\nnext=2');
    expect(properties.get('a=b')).toBe('1');
    expect(properties.get('uni')).toBe('é\tz');
    expect(properties.get('path')).toBe('c:\\');
    expect(properties.get('next')).toBe('2');
  });

  it('reads any properties with any separator, spaces and line ending', () => {
    const spaces = fc.string({ unit: fc.constantFrom(...' \t\u00a0\u200b\u3000'.split('')), maxLength: 2 });
    const properties = fc.dictionary(fc.stringMatching(/^[a-z]+\.[a-z.]+$/), fc.stringMatching(/^[\w#=:,ü]*$/));
    const [separators, endings] = [fc.constantFrom('=', ':'), fc.constantFrom('\n', '\r\n', '\r', '\u2028')];
    fc.assert(
      fc.property(properties, spaces, separators, endings, (expected, space, separator, ending) => {
        const lines = Object.entries(expected).map(([key, value]) => ['', key, separator, value, ending].join(space));
        expect(parseProperties(lines.join(''))).toEqual(new Map(Object.entries(expected)));
      }),
      { seed: 23, numRuns: 1000 },
    );
  });

  it.each([
    ['=1', 'the name of the property is missing'],
    ['[broker]', 'the line is not a property'],
    ['export node.id=2', 'the line is not a property'],
    ['; node.id=2', 'the line is not a property'],
    ['"node.id"=2', '""node.id"" is not the name'],
    ['log.dirs=C:\\kafka\\temp', 'the backslashes in the path of log.dirs'],
    ['a=\\users', '\\u is not followed by four hex digits'],
    ['a=1,\\ \nb=2', 'a space follows the backslash'],
  ])('names the file and line of %j', (line, problem) => {
    expect(() => parseProperties(`a=1,\\ \n  2\n${line}`, 'f')).toThrow(`f, line 3: ${problem}`);
  });

  it('uses the last value of a key, also with Windows line endings', () => {
    expect(parseProperties('a=1\r\na=2\r\n').get('a')).toBe('2');
  });
});
