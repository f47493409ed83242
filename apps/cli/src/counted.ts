/** Returns a count with its noun, as in `1 order` or `1200 orders`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
