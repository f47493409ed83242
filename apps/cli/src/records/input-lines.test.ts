import fc from 'fast-check';
import { expect, it } from 'vitest';
import { inputLines, type LineOptions } from './input-lines.ts';

async function linesOf(chunks: Iterable<Buffer>, options: Partial<LineOptions> = {}): Promise<Buffer[]> {
  const defaults = { delimiter: '\n', raw: false, maxLineBytes: 100, limitHint: '', note() {} };
  return (await Array.fromAsync(inputLines(chunks, { ...defaults, ...options }))).flat();
}

const latin1 = (text: string) => Buffer.from(text, 'latin1');

it.each([
  ['CRLF', Buffer.from('a:Müller €\r\nb:\r\n')],
  ['CR', Buffer.from('a:Müller €\rb:\r')],
  ['a BOM', Buffer.from('\ufeffa:Müller €\nb:')],
  ['UTF-16', Buffer.from('\ufeffa:Müller €\r\nb:\r\n', 'utf16le')],
  ['UTF-16BE without a BOM', Buffer.from('a:Müller €\nb:\n', 'utf16le').swap16()],
  ['Windows-1252', latin1('a:M\xfcller \x80\r\nb:\r\n')],
])('reads text with %s', async (_, bytes) => {
  expect((await linesOf([bytes.subarray(0, -1), bytes.subarray(-1)])).map(String)).toEqual(['a:Müller €', 'b:']);
});

it.each(['\xff\0', '\xff\xfe\x80', '\x01\0\x02\0\x03\0\x04\0\r', '\x08\x96\x01abc\r', 'a\rb'])(
  'does not change the line %j',
  async (line) => {
    expect(await linesOf([latin1(`${line}\n`)])).toEqual([latin1(line)]);
  },
);

it('splits raw input at the same places, whatever its chunks are', async () => {
  const texts = fc.string({ unit: fc.constantFrom('|', '\r', '\n', '\xff', '\xfe', '\0'), maxLength: 8 });
  await fc.assert(
    fc.asyncProperty(fc.array(texts), fc.constantFrom('\n', '||', '|\r|'), async (chunks, delimiter) => {
      const expected = chunks.join('').split(delimiter);
      if (expected.at(-1) === '') expected.pop();
      expect(await linesOf(chunks.map(latin1), { raw: true, delimiter })).toEqual(expected.map(latin1));
    }),
    { seed: 23, numRuns: 500 },
  );
});

it('refuses an endless line at the limit, without copying it for each chunk', async () => {
  function* endless() {
    yield latin1('first\n');
    const chunk = Buffer.alloc(4096, 'a');
    for (;;) yield chunk;
  }
  await expect(linesOf(endless(), { maxLineBytes: 2 ** 28 })).rejects.toThrow(
    'line 2 is longer than the limit of 256 MiB',
  );
});
