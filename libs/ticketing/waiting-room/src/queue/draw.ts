import { createHash } from 'node:crypto';

/** With 48 bits, the bias of the remainder is below 1 in 100 million for two million places. */
const BYTES_PER_CHOICE = 6;

/** A Fisher-Yates shuffle that anybody can repeat with the seed. */
export function draw<T>(items: readonly T[], seed: string): T[] {
  const outputLength = items.length * BYTES_PER_CHOICE;
  const bytes = createHash('shake256', { outputLength }).update(seed).digest();
  const drawn = [...items];
  for (let last = drawn.length - 1; last > 0; last -= 1) {
    const chosen = bytes.readUIntBE(last * BYTES_PER_CHOICE, BYTES_PER_CHOICE) % (last + 1);
    [drawn[last], drawn[chosen]] = [drawn[chosen] as T, drawn[last] as T];
  }
  return drawn;
}
