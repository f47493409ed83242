// @module-tag long
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { fileOfTest } from './mutants/mutant-test.ts';
import { applyMutant } from './mutants/mutated-copy.ts';
import { mutants } from './mutants/mutants.ts';

const repository = path.resolve(import.meta.dirname, '..', '..');

describe('the mutants of the protocol', () => {
  it('have unique ids', () => {
    expect(mutants.length).toBeGreaterThanOrEqual(24);
    expect(new Set(mutants.map(({ id }) => id)).size).toBe(mutants.length);
  });

  it.each(mutants)('$id matches its source exactly once', (mutant) => {
    const source = fs.readFileSync(path.join(repository, mutant.file), 'utf8');
    expect(applyMutant(mutant, source)).not.toBe(source);
    if (mutant.test !== undefined) expect(fileOfTest(mutant.test)).toMatch(/\.test\.ts$/);
  });

  it('fail if the source has changed', () => {
    const [mutant] = mutants;
    if (mutant === undefined) throw new Error('there are no mutants');
    expect(() => applyMutant(mutant, 'const other = 1;')).toThrow(/0 times/);
    expect(() => applyMutant(mutant, mutant.find + mutant.find)).toThrow(/2 times/);
  });
});
