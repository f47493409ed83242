import { Command } from '@commander-js/extra-typings';
import { expect, it } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';
import { defineLoad } from './load-command.ts';
import { planLoad } from './run-load.ts';

function parse(line: string) {
  const { build: _, ...options } = defineLoad(new Command()).parse(line.split(' '), { from: 'user' }).opts();
  return planLoad(options, []);
}

it('a spike is one attempt with the settings of its flags', () => {
  const plan = parse(
    '--rate 50 --seconds 9 --no-keep-alive --mix popular=0.3,pairs=1 --web --kill console@4 --kill booking-api@6',
  );
  expect(plan.order).toHaveLength(1);
  expect(plan.cells[0]?.settings).toMatchObject({
    rate: 50,
    brokers: 1,
    'keep-alive': 'off',
    mix: 'popular=0.3,pairs=1',
    fault: 'kill:console@4s+kill:booking-api@6s',
  });
});

it.each([
  ['load --rate 5', "required option '--seconds"],
  ['load spike --rate 5 --seconds 5 --kill redis', 'such as broker-1@4'],
  ['lab spike --rate 5 --seconds 5 --keep-alive --no-web --profile rush', 'one of constant, spike, opening-rush'],
])('%s is rejected', async (line, message) => {
  expect(await runSeatlog(line)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});
