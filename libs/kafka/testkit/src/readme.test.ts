// @module-tag long
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';

const README = new URL('../README.md', import.meta.url);
const EXAMPLE = /^## (.+)$|^```ts\n([\s\S]*?)^```/gm;
const EXAMPLE_DEADLINE_MS = 100_000;

function examples(): [string, string][] {
  const found: [string, string][] = [];
  let heading = '';
  for (const [, title, code] of readFileSync(README, 'utf8').matchAll(EXAMPLE)) {
    if (title !== undefined) heading = title;
    if (code !== undefined) found.push([heading, code]);
  }
  return found;
}

describe('the README examples', () => {
  it('are complete', () => {
    expect(examples().map(([title]) => title)).toEqual(['Start', 'Inject faults', 'Control the time', 'Kill a leader']);
  });

  it.each(examples())('%s', async (_title, code) => {
    // Run here, so that the imports of the examples can be resolved.
    const { stderr } = await promisify(execFile)(process.execPath, ['--input-type=module-typescript', '--eval', code], {
      cwd: import.meta.dirname,
      timeout: EXAMPLE_DEADLINE_MS,
    });
    expect(stderr).toBe('');
  });
});
