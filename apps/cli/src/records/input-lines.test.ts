import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { inputLines, type LineOptions } from './input-lines.ts';

async function linesOf(chunks: Iterable<Buffer>, options: Partial<LineOptions> = {}): Promise<Buffer[]> {
  const defaults = { delimiter: '\n', raw: false, maxLineBytes: 100, limitHint: '' };
  return (await Array.fromAsync(inputLines(chunks, { ...defaults, ...options }))).flat();
}

const latin1 = (text: string) => Buffer.from(text, 'latin1');

it('takes CRLF for the end of a line, also across chunks', async () => {
  const bytes = Buffer.from('a:Müller €\r\nb:\r\n');
  expect((await linesOf([bytes.subarray(0, -1), bytes.subarray(-1)])).map(String)).toEqual(['a:Müller €', 'b:']);
});

it.each(['\xff\0', '\xff\xfea\0b\0', '\xef\xbb\xbfa', 'M\xfcller \x80', 'a\rb'])(
  'does not change the line %j',
  async (line) => {
    expect(await linesOf([latin1(`${line}\n`)])).toEqual([latin1(line)]);
  },
);

it('splits raw input at the same places, whatever its chunks are', async () => {
  const texts = fc.string({ unit: fc.constantFrom('|', '\r', '\n', '\xff', '\xfe', '\0'), maxLength: 8 });
  await fc.assert(
    fc.property(fc.array(texts), fc.constantFrom('\n', '||', '|\r|'), async (chunks, delimiter) => {
      const expected = chunks.join('').split(delimiter);
      if (expected.at(-1) === '') expected.pop();
      expect(await linesOf(chunks.map(latin1), { raw: true, delimiter })).toEqual(expected.map(latin1));
    }),
    { numRuns: 500 },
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
