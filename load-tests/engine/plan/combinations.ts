/** Chooses the combinations of values to measure. A combination has one value for each list, in the same order. */

export function fullCombinations<Value>(lists: readonly (readonly Value[])[]): Value[][] {
  return lists.reduce<Value[][]>((rows, list) => rows.flatMap((row) => list.map((value) => [...row, value])), [[]]);
}

/** Returns the baseline, and every combination that differs from it in one value. */
export function starCombinations<Value>(lists: readonly (readonly Value[])[], baseline: readonly Value[]): Value[][] {
  const variations = lists.flatMap((list, index) =>
    list.filter((value) => value !== baseline[index]).map((value) => baseline.with(index, value)),
  );
  return [[...baseline], ...variations];
}

/**
 * Returns the baseline, and combinations in which every pair of values occurs. Each combination starts with a missing
 * pair, and is completed with the values that add the most missing pairs.
 */
export function pairCombinations<Value>(lists: readonly (readonly Value[])[], baseline: readonly Value[]): Value[][] {
  if (lists.length < 2) return fullCombinations(lists);
  interface Choice {
    readonly list: number;
    readonly value: Value;
    /** Choices of other lists that this one has not been combined with. */
    readonly missing: Set<Choice>;
  }
  const choices = lists.map((values, list) => values.map((value): Choice => ({ list, value, missing: new Set() })));
  const all = choices.flat();
  for (const one of all) for (const other of all) if (one.list !== other.list) one.missing.add(other);

  const rows: Value[][] = [];
  const add = (row: readonly Choice[]): void => {
    for (const one of row) for (const other of row) one.missing.delete(other);
    rows.push(row.toSorted((a, b) => a.list - b.list).map(({ value }) => value));
  };
  add(all.filter(({ list, value }) => baseline[list] === value));
  for (;;) {
    const [first] = all.toSorted((a, b) => b.missing.size - a.missing.size);
    const [second] = first?.missing ?? [];
    if (first === undefined || second === undefined) return rows;
    const row = [first, second];
    const gain = ({ missing }: Choice): number => row.filter((chosen) => missing.has(chosen)).length;
    for (const candidates of choices.filter((_, list) => list !== first.list && list !== second.list)) {
      row.push(...candidates.toSorted((a, b) => gain(b) - gain(a) || b.missing.size - a.missing.size).slice(0, 1));
    }
    add(row);
  }
}
