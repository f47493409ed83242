import { execFileSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import type { RunningStack } from '@seatlog/ticketing-stack';
import { describe, expect, it } from 'vitest';
import { portNote, printableUrl } from './run-demo.ts';
import { demoFolders, findRunningDemo, recordDemo } from './running-demo.ts';

describe('the running demo', () => {
  const read =
    (...running: readonly string[]) =>
    (folder: string) =>
      running.includes(folder) ? ({ endpoints: { brokers: folder } } as unknown as RunningStack) : undefined;

  it('is found in any of the folders', () => {
    const demo = { dataDirectory: '/b', endpoints: { brokers: '/b' } };
    expect(findRunningDemo(['/a', '/b', '/b'], read('/b'))).toEqual(demo);
    expect(() => findRunningDemo(['/a', '/b'], read())).toThrow('No demo is running in /a or /b');
  });

  it('must be selected if there are several', () => {
    expect(() => findRunningDemo(['/a', '/b'], read('/a', '/b'))).toThrow('Choose one with --data /a or --data /b');
  });
});

describe('a copy of the project', () => {
  it.each(['.data/own', 'elsewhere'])('does not find the demo that the original has started in %s', (path) => {
    const [original, copy] = [folderOfTest(), folderOfTest()];
    recordDemo(join(original, path), join(original, '.data'));
    cpSync(original, copy, { recursive: true });
    expect(demoFolders(join(original, '.data'))).toContain(join(original, path));
    expect(demoFolders(join(copy, '.data')).filter((folder) => !folder.startsWith(copy))).toEqual([]);
  });
});

it('the welcome names ports that are in use', () => {
  expect(portNote([8080], 'http://127.0.0.1:8080')).toBe('');
  expect(portNote([8080], 'http://127.0.0.1:23456')).toBe('  (port 8080 is in use)');
  expect(portNote([9092, 9093, 9094], '127.0.0.1:1,127.0.0.1:9093,127.0.0.1:2')).toContain('ports 9092, 9094 are');
});

it.each(['postgres://seatlog:the-password@127.0.0.1:5432/seatlog', 'redis://:the-password@127.0.0.1:6379'])(
  'prints %s without its password, in a form that a shell completes',
  (url) => {
    const file = join(folderOfTest(), "Ann's $ecret");
    writeFileSync(file, 'the-password');
    expect(printableUrl(url, null)).toBe(url.replace('the-password', '***'));
    const printed = printableUrl(url, file);
    expect(printed).not.toContain('the-password');
    expect(printableUrl(`${url}?sslmode=disable`, file)).toBe(printed);
    expect(execFileSync('sh', ['-c', `URL=${printed} printenv URL`], { encoding: 'utf8' })).toBe(`${url}\n`);
  },
);
