import { describe, expect, it } from 'vitest';
import { LogError } from '../log-error.ts';
import { suffixedDirectoryName, directorySuffixOf, parsePartitionName, validPartitionName } from './partition-name.ts';

const ID = Uint8Array.from({ length: 16 }, (_, place) => place);

describe('partition names', () => {
  it.each(['', '.', '..', 'a/b', '../etc', 'a b', 'ä', 'a\0b', 'x'.repeat(250)])(
    'F46: %j is rejected before it reaches the file system',
    (topic) => {
      expect(() => validPartitionName(topic, 0)).toThrow(LogError);
    },
  );

  it.each([-1, 1.5, Number.NaN, 2 ** 31])('F46: partition %d is rejected', (partition) => {
    expect(() => validPartitionName('seats', partition)).toThrow(/^not a valid partition name/);
  });

  it.each(['seats', 'a.b_c-d', '...', '-', 'seats-0', 'x'.repeat(249), '__cluster_metadata', 'a-delete', '0'])(
    'F46: %j is converted to a directory name and back',
    (topic) => {
      const name = validPartitionName(topic, 12);
      expect(parsePartitionName(name)).toEqual({ topic, partition: 12 });
    },
  );

  it.each(['seats', 'seats-', 'seats-x', 'seats-01', 'seats-2147483648', '.-0', '..-0', '.lock'])(
    '%j is not the directory name of a partition',
    (name) => {
      expect(parsePartitionName(name)).toBeNull();
    },
  );

  it('F13: the name of a deleted directory is recognised and not too long for a file system', () => {
    const name = suffixedDirectoryName(`${'x'.repeat(249)}-1000`, ID, 'delete');
    expect(name).toMatch(/^x+\.000102030405060708090a0b0c0d0e0f-delete$/);
    expect(name.length).toBeLessThanOrEqual(255);
    expect([directorySuffixOf(name), parsePartitionName(name)]).toEqual(['delete', null]);
    expect(directorySuffixOf(suffixedDirectoryName('seats-0', ID, 'stray'))).toBe('stray');
    expect(directorySuffixOf('seats-0')).toBeNull();
  });
});
