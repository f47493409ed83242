// Checks tests/rules.md. The summary of `npm run test:all` checks that each rule has a test that passed.
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { ruleIdsIn } from '../../scripts/test-summary.ts';

const repository = path.resolve(import.meta.dirname, '..', '..');
const read = (file: string): string => fs.readFileSync(path.join(repository, file), 'utf8');

interface Rule {
  readonly id: string;
  /** Files that implement the rule, relative to the root. */
  readonly implementedIn: readonly string[];
}

const rules: readonly Rule[] = read('tests/rules.md')
  .split('\n')
  .flatMap((line) => {
    const [, id, rest] = /^\| ([CHMXZKRSTQWFPEL]\d+) \|(.*)\|$/.exec(line) ?? [];
    if (id === undefined) return [];
    const files = [...(rest ?? '').matchAll(/`((?:apps|libs|load-tests)\/[^`]+)`/g)].map(([, file = '']) => file);
    return [{ id, implementedIn: files }];
  });

it('the summary of a run checks every rule', () => {
  expect(rules.length).toBeGreaterThan(90);
  expect(ruleIdsIn(read('tests/rules.md'))).toEqual([...new Set(rules.map(({ id }) => id))]);
});

describe('every rule', () => {
  it('for replication or clusters lists its files', () => {
    const ids = [
      ...Array.from({ length: 30 }, (_, index) => `R${index + 1}`),
      ...Array.from({ length: 10 }, (_, index) => `F${index + 20}`),
    ];
    const rulesWithFiles = new Set(rules.filter(({ implementedIn }) => implementedIn.length > 0).map(({ id }) => id));
    expect(ids.filter((id) => !rulesWithFiles.has(id))).toEqual([]);
  });

  it('lists only files that exist', () => {
    const files = new Set(rules.flatMap(({ implementedIn }) => implementedIn));
    expect([...files].filter((file) => !fs.existsSync(path.join(repository, file)))).toEqual([]);
  });
});
