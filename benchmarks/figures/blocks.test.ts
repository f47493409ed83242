import { readFileSync } from 'node:fs';
import path from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { fillBlocks, headline, PAGES, tables } from './blocks.ts';
import type { Result } from './measurements.ts';

const resultOf = (...runs: Result['runs']): Result => ({ command: 'measure', runs });
const SOLD_OUT = { buyers: 10_000, seconds: 10, seats: 4000, unsoldSeats: 0, failedBuyers: 0, dropped: 0 };
const spike = (...changes: Result['runs']): Result =>
  resultOf(...[30_000, 20_000, 25_000].map((soldOutMs, index) => ({ ...SOLD_OUT, soldOutMs, ...changes[index] })));

it.for(Object.entries(PAGES))('%s has a block for each figure, and keeps those without runs', ([file, blocks]) => {
  const page = readFileSync(path.join(repositoryRoot, file), 'utf8');
  for (const name of Object.keys(blocks)) expect(page).toContain(`<!-- figures: ${name} -->\n`);
  const withoutSpike = (text: string): string => text.replace(/<!-- figures: spike -->[^]*?<!-- end -->/, '');
  const filled = fillBlocks(page, blocks, { spike: spike() });
  expect(filled).toMatch(/25 (s|\(20–30)/);
  expect(withoutSpike(filled)).toBe(withoutSpike(page));
});

it('keeps the figures of the README within nine lines', () => {
  const readme = readFileSync(path.join(repositoryRoot, 'README.md'), 'utf8');
  const page = fillBlocks(readme, PAGES['README.md'] ?? {}, {
    sale: resultOf({}),
    spike: spike(),
    failover: resultOf({}),
    reading: resultOf({}),
    kafka: resultOf({ 'synced isWarm': 0 }),
  });
  const [section = ''] = /(?<=^## Figures\n)[^]*?(?=^## )/m.exec(page) ?? [];
  const lines = section.split('\n').filter((line) => line !== '' && !line.startsWith('<!--'));
  expect(section).toContain('docs/performance.md');
  expect(lines.length).toBeLessThanOrEqual(9);
});

it('publishes the buyers, the seats, the median time until sold out, and the failures of a spike', () => {
  expect(headline({ spike: spike() })).toBe(
    '**A spike.** 10,000 buyers who retry arrive within 10 s for 4,000 seats. The hall is **sold out after 25 s**, and no buyer fails.',
  );
  expect(headline({ spike: spike({ failedBuyers: 7 }, { failedBuyers: 9 }) })).toContain('and 7 buyers fail.');
  expect(tables({ spike: spike({ dropped: 40 }) })).toContain('could not send | 0 (0–40) |');
});

it('does not hide a single run in which buyers failed or seats stayed unsold', () => {
  expect(headline({ spike: spike({ failedBuyers: 5000 }) })).toContain('no buyer fails in most runs');
  expect(headline({ spike: spike({ unsoldSeats: 12, soldOutMs: undefined }) })).toContain('12 of them stay unsold');
});

it('says that a Kafka that has not warmed up favours Seatlog', () => {
  expect(tables({ kafka: resultOf({ 'consume isWarm': 1, 'synced isWarm': 0 }) })).toContain(
    'for "1 KiB, synced", which favours Seatlog',
  );
  expect(tables({ kafka: resultOf({ 'consume isWarm': 1, 'synced isWarm': 1 }) })).not.toContain('favours Seatlog');
});
