// @module-tag long
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';

/** By the feature that the check must name. */
const TOO_NEW = {
  'Iterator.flatMap': '[1].values().flatMap((each) => [each])',
  'Iterator.from': 'Iterator.from([1])',
  'Set.difference': '(new Set() as ReadonlySet<number>).difference(new Set())',
  'Promise.try': 'Promise.try(() => 1)',
  'Uint8Array.toBase64': 'new Uint8Array().toBase64()',
  Segmenter: 'new Intl.Segmenter()',
  'AbortSignal.any': 'AbortSignal.any([])',
  'URL.parse': '(({ parse }) => parse)(URL)',
  'Element.ariaControlsElements': 'document.querySelector("div")?.ariaControlsElements',
  'Response.bytes': 'new Response().bytes()',
  'Document.startViewTransition': 'document.startViewTransition()',
  'ReadableStream.@@asyncIterator': 'async () => { for await (const _ of new ReadableStream()); }',
  requestIdleCallback: 'requestIdleCallback(() => {})',
  'Window.cookieStore': 'window.cookieStore',
};
const SUPPORTED = ['[1].flatMap((each) => [each])', 'Map.groupBy([1], String)', '({ navigation: 1 }).navigation'];

describe('the check of the pages against the oldest browsers', { tags: 'long' }, () => {
  const folder = folderOfSuite();

  it('names each newer feature in a page or in its libraries, and nothing else', () => {
    const uses = [...Object.values(TOO_NEW), ...SUPPORTED].map((use) => `console.log(${use});`);
    mkdirSync(join(folder, 'node_modules/library'), { recursive: true });
    writeFileSync(join(folder, 'node_modules/library/index.js'), 'console.log(new Map().keys().toArray());');
    writeFileSync(join(folder, 'page.ts'), ["import 'library';", ...uses].join('\n'));
    const check = join(repositoryRoot, 'apps/web/browser-support/main.ts');
    const { status, stdout } = spawnSync(process.execPath, [check, 'page.ts'], { cwd: folder, encoding: 'utf8' });
    expect(stdout.match(/\S+(?= is missing)/g)).toEqual(['Iterator.toArray', ...Object.keys(TOO_NEW)]);
    expect(stdout).toContain('page.ts:4: Set.difference is missing in firefox 121\n');
    expect(status).toBe(1);
  });
});
