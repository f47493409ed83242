// @module-tag long
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import { fakeShop } from '../testing/fake-shop.ts';
import { runSeatlog } from '../testing/run-seatlog.ts';

it.each([
  ['GET /events', '--rate 1', /GET http:\S+\/events returned status 404/],
  ['GET /events', '--fans 600', /GET http:\S+\/events returned status 404/],
  ['POST /session', '--rate 1', /POST \/session returned status 404/],
  ['POST /events/gala/reservations', '--rate 1', /POST \/events\/gala\/reservations returned status 404/],
  ['GET /hall/gala', '--fans 600', /GET \/hall\/gala returned status 404/],
])('L30 ends at once if the target lacks %s, with %s', async (missingRoute, buyers, problem) => {
  const { url } = await fakeShop({ missingRoute });
  const line = `load --target ${url} --event gala ${buyers} --seconds 600 --think 0 --results ${folderOfTest()}`;
  const { code, stdout } = await runSeatlog(line);
  expect([code, /no shop at this URL: (.*)/.exec(stdout)?.[1]]).toEqual([2, expect.stringMatching(problem)]);
});
