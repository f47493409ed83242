/**
 * Returns whether a message may repeat an unknown name of a properties file. Such a file takes any line for a name, also
 * the lines of a key or a password that was pasted without backslashes. Those have no dots between lower-case words.
 */
export function isPrintableName(name: string): boolean {
  return /^[a-z][a-z\d_-]*(\.[a-z][a-z\d_-]*)+$/.test(name);
}

/** The sentence for the names that are not printable. */
export function describeHiddenLines(count: number): string {
  const lines = count === 1 ? '1 line has' : `${count} lines have`;
  return `${lines} no known name. If a value has several lines, end each but the last with \\n\\`;
}
