// @module-tag long
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { renamedMutants, rotation } from './deprecated.ts';
import { applyMutant } from './mutants/mutated-copy.ts';
import { mutants } from './mutants/mutants.ts';
import { scenarios } from './scenarios/scenarios.ts';

const repository = path.resolve(import.meta.dirname, '..', '..');
const DAY_MS = 86_400_000;

describe('the mutants of the protocol', () => {
  it('have unique ids', () => {
    expect(mutants.length).toBeGreaterThanOrEqual(24);
    expect(new Set(mutants.map(({ id }) => id)).size).toBe(mutants.length);
  });

  it('keep their former ids', () => {
    expect(mutants.map(({ id }) => id)).toEqual(expect.arrayContaining(Object.values(renamedMutants)));
  });

  it.each(mutants)('$id matches its source exactly once', (mutant) => {
    const source = fs.readFileSync(path.join(repository, mutant.file), 'utf8');
    expect(applyMutant(mutant, source)).not.toBe(source);
    if (mutant.scenario !== undefined && mutant.simulation === undefined)
      expect(Object.keys(scenarios)).toContain(mutant.scenario);
  });

  it('fail if the source has changed', () => {
    const [mutant] = mutants;
    if (mutant === undefined) throw new Error('there are no mutants');
    expect(() => applyMutant(mutant, 'const other = 1;')).toThrow(/0 times/);
    expect(() => applyMutant(mutant, mutant.find + mutant.find)).toThrow(/2 times/);
  });

  it('all take part in `--mutants rotation`', () => {
    const days = Math.ceil(mutants.length / 2);
    const turns = Array.from({ length: days }, (_, day) => rotation(mutants, day * DAY_MS + 1000)).flat();
    expect(new Set(turns).size).toBe(mutants.length);
    expect(rotation(mutants, DAY_MS)).toEqual(rotation(mutants, 2 * DAY_MS - 1));
  });
});
