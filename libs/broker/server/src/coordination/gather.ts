/** Starts an operation for each item. Calls `done` when all are complete, with the results in the order of the items. */
export function gather<Item, Result>(
  items: readonly Item[],
  start: (item: Item, complete: (result: Result) => void) => void,
  done: (results: Result[]) => void,
): void {
  const results: Result[] = [];
  let missing = items.length;
  if (missing === 0) done(results);
  for (const [index, item] of items.entries()) {
    start(item, (result) => {
      results[index] = result;
      missing -= 1;
      if (missing === 0) done(results);
    });
  }
}
