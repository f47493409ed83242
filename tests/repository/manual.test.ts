// Keeps the manual short, and its links, paths and quotations true.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { describe, expect, it } from 'vitest';
import { repositoryFiles } from '../../scripts/repository-files.ts';

/** The manual can be read in an evening. To add a topic, remove another, or put the facts beside their code. */
const MAX_PAGES = 19;
/** Of the README and the guides together, counted as by `wc -w`. Edge cases belong in the reference. */
const MAX_WORDS = 22_000;

const exists = (file: string) => existsSync(join(repositoryRoot, file));
const read = (file: string) => readFileSync(join(repositoryRoot, file), 'utf8');
const files = repositoryFiles();
const pages = files.filter((file) => file.endsWith('.md'));
const manual = pages.filter((page) => /^(README|ARCHITECTURE|CONTRIBUTING|infra\/|docs\/(?!reference\/))/.test(page));

const matches = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), ([, found = '']) => found);
const withoutBlocks = (text: string) => text.replaceAll(/^ *```.*?^ *```/gms, '');
const linksIn = (text: string) => matches(withoutBlocks(text), /\]\((?!\w+:)([^)\s]+)\)/g);

/** A page as other files name it, by its path from the root. Without an anchor, `README.md` can be that of any folder. */
const PAGE =
  /(?<![\w-]\/|[\w-])((?:(?:apps|docs|examples|infra|libs|load-tests|tests)\/[\w/-]+|ARCHITECTURE|CONTRIBUTING|CHANGELOG|README(?=\.md#))\.md(?:#[\w-]+)?)/g;

/** As GitHub derives them from the headings. */
function anchorsIn(text: string): string[] {
  return matches(withoutBlocks(text), /^#+ (.*)$/gm).map((heading) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

function leadsSomewhere(link: string, from: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? from : join(dirname(from), path);
  return exists(target) && (anchor === undefined || anchorsIn(read(target)).includes(anchor));
}

describe('the manual', () => {
  it(`has at most ${MAX_PAGES} pages`, () => {
    expect(manual.length).toBeLessThanOrEqual(MAX_PAGES);
  });

  it(`has at most ${MAX_WORDS} words in the README and the guides`, () => {
    const guides = manual.filter((page) => /^(README|docs\/)/.test(page));
    expect(guides).toEqual(expect.arrayContaining(['README.md', 'docs/tour.md']));
    expect(guides.flatMap((page) => matches(read(page), /(\S+)/g)).length).toBeLessThanOrEqual(MAX_WORDS);
  });

  it('is listed in the README', () => {
    const listed = ['README.md', ...linksIn(read('README.md'))];
    expect(manual.filter((page) => !listed.includes(page))).toEqual([]);
  });

  it.for(['docs/checkout.md', 'docs/broker.md'])(
    'quotes in %s the file of the last link before each quotation',
    (page) => {
      const unindented = (code: string) => code.replaceAll(/^ +/gm, '');
      const text = read(page);
      const quotations = [...text.matchAll(/```(?:ts|lua|sql)\n(.*?)```/gs)];
      expect(quotations.length).toBeGreaterThan(3);
      for (const { 1: code = '', index } of quotations) {
        const file = join('docs', linksIn(text.slice(0, index)).at(-1) ?? '');
        expect(unindented(read(file)), file).toContain(unindented(code));
      }
    },
  );

  it('names only files and folders that exist', () => {
    const PATH = /`((?:apps|libs|load-tests|tests|infra|scripts|benchmarks|docs)\/[\w./-]*)`/g;
    const missing = manual.flatMap((page) => matches(read(page), PATH).filter((path) => !exists(path)));
    // The reader generates that one.
    expect(missing.filter((path) => path !== 'apps/loyalty-points')).toEqual([]);
  });
});

describe('links', () => {
  it('are found broken if their file or their heading is missing', () => {
    const links = linksIn('[a](README.md#license) [b](README.md#nothing) [c](nothing.md) [d](https://example.org)');
    expect(links.map((link) => leadsSomewhere(link, 'README.md'))).toEqual([true, false, false]);
  });

  it('are found in plain text', () => {
    const named = ['docs/a.md#b', 'tests/a.md', 'libs/a/b/README.md#c', 'README.md#a', 'ARCHITECTURE.md'];
    expect(matches(`See ${named.join(', ')}. Writes report.md and own/README.md.`, PAGE)).toEqual(named);
  });

  it('work in every page', () => {
    const broken = pages.flatMap((page) =>
      linksIn(read(page))
        .filter((link) => !leadsSomewhere(link, page))
        .map((link) => `${page}: ${link}`),
    );
    expect(broken).toEqual([]);
  });

  it('work in messages, comments, alerts and web pages', () => {
    const broken = files
      .filter((file) => !/\.(md|png|zst|log|index|timeindex)$/.test(file))
      // This file has broken links as examples.
      .filter((file) => join(repositoryRoot, file) !== import.meta.filename)
      .flatMap((file) =>
        matches(read(file), PAGE)
          .filter((link) => !leadsSomewhere(link, 'README.md'))
          .map((link) => `${file}: ${link}`),
      );
    expect(broken).toEqual([]);
  });
});
