import { execFileSync } from 'node:child_process';

/**
 * Returns the variables that shift the clock of a process by the offset in a file, such as `+10m`.
 * faketime reads the offset from the file at each access to the wall clock. The monotonic clock does not jump, as on a
 * real machine.
 */
export function fakeClock(file: string): Readonly<Record<string, string>> {
  const library = execFileSync('faketime', ['-f', '+0', 'printenv', 'LD_PRELOAD'], { encoding: 'utf8' });
  return {
    LD_PRELOAD: library.trim(),
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
}
