import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, lstatSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { folderOfSuite } from '../testing.ts';
import { postgresBinaries } from './postgres-binaries.ts';

/** Not the user who runs the tests, because that one can always reach their folders. */
const OTHER_USER = { uid: (process.getuid?.() ?? 0) + 1, gid: 65534 };
const version = (program: string): string => execFileSync(program, ['--version'], { encoding: 'utf8' });

/** The package as npm installs it without install scripts: without the links. In a directory of the test. */
function packageWithoutLinks(folder: string): string {
  const original = dirname(dirname(dirname(postgresBinaries(undefined).initdb)));
  const packaged = join(folder, 'package');
  cpSync(original, packaged, { recursive: true, verbatimSymlinks: true });
  const links = JSON.parse(readFileSync(join(packaged, 'native/pg-symlinks.json'), 'utf8')) as {
    target: string;
  }[];
  for (const { target } of links) rmSync(join(packaged, target), { force: true });
  return packaged;
}

describe('PostgreSQL binaries', () => {
  const folder = folderOfSuite();
  let packaged = '';
  beforeAll(() => {
    packaged = packageWithoutLinks(folder);
  });

  it('do not run without the links (control for the tests below)', () => {
    expect(() => execFileSync(join(packaged, 'native/bin/initdb'), ['--version'], { stdio: 'pipe' })).toThrow(
      /shared librar/,
    );
  });

  it('are copied once, also if read-only, with links, to a directory that the unprivileged user can access', () => {
    const copies = join(folder, 'copies');
    mkdirSync(copies);
    const closed = join(folder, 'package');
    chmodSync(closed, 0o700);
    const libraries = join(packaged, 'native/lib');
    chmodSync(libraries, 0o555);
    const { initdb } = postgresBinaries(OTHER_USER, { packaged, copies });
    chmodSync(libraries, 0o755);
    // Only root could create the links without this permission.
    expect(lstatSync(join(initdb, '../../lib')).mode & 0o200).toBe(0o200);
    expect(initdb.startsWith(copies)).toBe(true);
    expect(version(initdb)).toMatch(/^initdb \(PostgreSQL\) 18/);
    const made = lstatSync(initdb).ino;
    expect(lstatSync(postgresBinaries(OTHER_USER, { packaged, copies }).initdb).ino).toBe(made);
  });

  it('are copied for all users if a strict umask has made them private', () => {
    const copies = join(folder, 'strict');
    mkdirSync(copies);
    execFileSync('chmod', ['-R', 'go=', packaged]);
    execFileSync('chmod', ['go+x', packaged, join(packaged, 'native')]);
    const privateFiles = (): string =>
      execFileSync('find', [copies, '-mindepth', '1', '!', '-perm', '-005'], { encoding: 'utf8' });
    expect(postgresBinaries(OTHER_USER, { packaged, copies }).initdb.startsWith(copies)).toBe(true);
    expect(privateFiles()).toBe('');
  });

  it('get the missing links in place if nothing else is wrong', () => {
    const { initdb, postgres } = postgresBinaries(undefined, { packaged, copies: '/nowhere' });
    expect(initdb.startsWith(packaged)).toBe(true);
    expect(version(initdb)).toMatch(/^initdb \(PostgreSQL\) 18/);
    expect(version(postgres)).toMatch(/^postgres \(PostgreSQL\) 18/);
  });
});
