/**
 * Regular expressions from clients. RE2 does not backtrack, but its time still grows with the size of the compiled
 * program, and a short pattern can have a million instructions. The size is therefore limited before compiling.
 */
const MAX_LENGTH = 1000;
const MAX_EXPANDED_LENGTH = 10_000;
const MAX_INSTRUCTIONS = 1200;
/** Instructions times characters of one match. Topic names are too short to reach it, but transactional ids are not. */
const MAX_STEPS = 1_000_000;

/**
 * Returns a test of whole strings. Rejects with a message for the client if the pattern is invalid or too expensive.
 * The test throws if its text is too long for the pattern.
 */
export async function compilePattern(pattern: string): Promise<(text: string) => boolean> {
  if (pattern.length > MAX_LENGTH) throw new RangeError(`The pattern has more than ${MAX_LENGTH} characters.`);
  if (needsUnicodeTables(pattern)) {
    throw new RangeError('Unicode classes, and ignoring the case of characters outside of ASCII, are not supported.');
  }
  // The library is loaded on demand, because few brokers ever need it.
  const { RE2JS } = await import('re2js');
  const compiled = expandedLength(pattern) <= MAX_EXPANDED_LENGTH ? RE2JS.compile(pattern) : null;
  if (compiled === null || compiled.programSize() > MAX_INSTRUCTIONS) {
    throw new RangeError('The pattern is too complex. Replace counted repetitions with * or +.');
  }
  return (text) => {
    if (text.length * compiled.programSize() <= MAX_STEPS) return compiled.matches(text);
    throw new RangeError(`The pattern is too complex for a name of ${text.length} characters.`);
  };
}

/** Each of these constructs makes the parser visit thousands of code points. */
function needsUnicodeTables(pattern: string): boolean {
  return /\\p/i.test(pattern) || (/\(\?[msU]*i/.test(pattern) && /[^ -~]|\\x\{/.test(pattern));
}

/** Returns an upper bound of the length with all counted repetitions written out. */
function expandedLength(pattern: string): number {
  let length = pattern.length;
  for (const { 1: min, 2: max, index } of pattern.matchAll(/\{(\d+)(?:,(\d*))?\}/g)) {
    const count = Math.max(1, Number(max || min));
    // An empty quotation (\Q\E) can separate a group from its count.
    const mayRepeatGroup = pattern.endsWith(')', index) || pattern.endsWith('\\E', index);
    length = mayRepeatGroup ? length * count : length + count;
  }
  return length;
}
