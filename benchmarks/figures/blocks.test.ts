import { readFileSync } from 'node:fs';
import path from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { fillBlocks, headline, PAGES, tables } from './blocks.ts';
import type { Result } from './measurements.ts';

const resultOf = (...runs: Result['runs']): Result => ({ command: 'measure', runs });
const RESPONSES = { ownP99Ms: 1000, ownUnserved: 0, peerP99Ms: 9600, peerUnserved: 4000 };
const spike = (peerAccepted: number): Result =>
  resultOf(
    ...[300, 200, 250].map((ownAccepted) => ({
      rate: 1000,
      ownAccepted,
      peerAccepted,
      acceptedRatio: ownAccepted / peerAccepted,
      ...RESPONSES,
    })),
  );

it.for(Object.entries(PAGES))('%s has a block for each figure, and keeps those without runs', ([file, blocks]) => {
  const page = readFileSync(path.join(repositoryRoot, file), 'utf8');
  for (const name of Object.keys(blocks)) expect(page).toContain(`<!-- figures: ${name} -->\n`);
  const withoutSpike = (text: string): string => text.replace(/<!-- figures: spike -->[^]*?<!-- end -->/, '');
  const filled = fillBlocks(page, blocks, { spike: spike(500) });
  expect(filled).toMatch(/250 (orders|\(200–300)/);
  expect(withoutSpike(filled)).toBe(withoutSpike(page));
});

it('keeps the figures of the README within six lines', () => {
  const readme = readFileSync(path.join(repositoryRoot, 'README.md'), 'utf8');
  const page = fillBlocks(readme, PAGES['README.md'] ?? {}, {
    sale: resultOf({}),
    spike: spike(500),
    kafka: resultOf({ 'consume isWarm': 0 }),
  });
  const [section = ''] = /(?<=^## Figures\n)[^]*?(?=^## )/m.exec(page) ?? [];
  const lines = section.split('\n').filter((line) => line !== '' && !line.startsWith('<!--'));
  expect(section).toContain('docs/performance.md');
  expect(lines.length).toBeLessThanOrEqual(6);
});

it('says what happens to the buyers of the shop and of the minimal sale', () => {
  expect(headline({ spike: spike(500) })).toMatch(
    /250 orders per second\W+or \W+0\.50 times\W+as many as the minimal sale, and responds to every buyer\./,
  );
  const table = tables({ spike: spike(500) });
  expect(table).toContain('| 250 (200–300) | 500 |');
  expect(table).toContain('| 0.50 (0.40–0.60) |');
  expect(table).toContain('| 1.0 | 9.6 |');
  expect(table).toContain('| 0 | 4,000 |');
});

it('does not say that every buyer has a response if one run left some without', () => {
  const runs = [5000, 0, 0].map((ownUnserved) => ({ ...spike(500).runs[0], ownUnserved }));
  expect(headline({ spike: resultOf(...runs) })).toContain('responds to every buyer in most runs');
});

it('publishes the medians of a spike', () => {
  const runs = [700, 1300, 800].map((ownAccepted) => ({ ...spike(500).runs[0], ownAccepted }));
  expect(headline({ spike: resultOf(...runs) })).toContain('800 orders per second');
});

it('says that a Kafka that has not warmed up favours Seatlog', () => {
  expect(tables({ kafka: resultOf({ 'consume isWarm': 1, 'synced isWarm': 0 }) })).toContain(
    'for "1 KiB, synced", which favours Seatlog',
  );
  expect(tables({ kafka: resultOf({ 'consume isWarm': 1, 'synced isWarm': 1 }) })).not.toContain('favours Seatlog');
});
