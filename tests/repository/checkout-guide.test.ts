import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';

const docs = join(repositoryRoot, 'docs');
const guide = readFileSync(join(docs, 'checkout.md'), 'utf8');
const linksIn = (text: string) => Array.from(text.matchAll(/\]\(([^)#]+)/g), ([, link = '']) => join(docs, link));
const unindented = (code: string) => code.replaceAll(/^ +/gm, '');

it('each quotation of the guide to the checkout is in the file of the last link before it', () => {
  const quotations = [...guide.matchAll(/```(?:ts|lua|sql)\n(.*?)```/gs)];
  expect(quotations.length).toBeGreaterThan(5);
  for (const { 1: code = '', index } of quotations) {
    const file = linksIn(guide.slice(0, index)).at(-1) ?? '';
    expect(unindented(readFileSync(file, 'utf8')), file).toContain(unindented(code));
  }
});

it('the files that the guide links exist', () => {
  expect(linksIn(guide).filter((file) => !existsSync(file))).toEqual([]);
});
