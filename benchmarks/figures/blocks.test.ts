import { readFileSync } from 'node:fs';
import path from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { fillBlocks, headline, PAGES } from './blocks.ts';
import type { Result } from './measurements.ts';

const resultOf = (...runs: Result['runs']): Result => ({ command: 'measure', runs });
const spike = (peerBest: number): Result =>
  resultOf(...[300, 200, 250].map((ownAccepted) => ({ rate: 1000, ownAccepted, peerBest })));

it.for(Object.entries(PAGES))('%s has a block for each figure, and keeps those without runs', ([file, blocks]) => {
  const page = readFileSync(path.join(repositoryRoot, file), 'utf8');
  for (const name of Object.keys(blocks)) expect(page).toContain(`<!-- figures: ${name} -->\n`);
  const withoutSpike = (text: string): string => text.replace(/<!-- figures: spike -->[^]*?<!-- end -->/, '');
  const filled = fillBlocks(page, blocks, { spike: spike(500) });
  expect(filled).toContain('(200–300');
  expect(withoutSpike(filled)).toBe(withoutSpike(page));
});

it("compares the shop's median with the best run of the minimal sale, unless the load has limited that run", () => {
  expect(headline({ spike: spike(500) })).toContain('the shop reaches 50 % of its rate');
  expect(headline({ spike: spike(990) })).toContain('**990** in its best run, and so keeps up with the buyers');
});

it('says that a Kafka that has not warmed up favours Seatlog', () => {
  expect(headline({ kafka: resultOf({ readIsWarm: 1, writeIsWarm: 0 }) })).toContain('favours Seatlog');
  expect(headline({ kafka: resultOf({ readIsWarm: 1, writeIsWarm: 1 }) })).not.toContain('favours Seatlog');
});
