import { expect, it } from 'vitest';
import { UNSEEN_LOG } from '../observers/log-audit.ts';
import { waitForRest, type Work } from './wait-for-rest.ts';

const IDLE: Work = { undecided: 0, records: null, unread: 0, otherGroups: [] };
const mailer = { id: 'mailer', hasMembers: true, unread: 9 };

it.each<[string, boolean, Partial<Work>, number]>([
  ['a consumer that it cannot see, after a fault', true, { ...UNSEEN_LOG, undecided: 5 }, 45],
  ['a second group, after a fault', true, { undecided: 5, otherGroups: [{ ...mailer, unread: null }] }, 45],
  ['the unread records of decided orders', false, { unread: 5 }, 45],
  ['the unread records of a second group', false, { otherGroups: [mailer] }, 45],
  ['orders whose records are committed', true, { undecided: 5 }, 30],
  ['pending orders without a fault', false, { ...UNSEEN_LOG, undecided: 5 }, 30],
  ['the abandoned group of a killed process', true, { otherGroups: [{ ...mailer, hasMembers: false }] }, 0],
])('L29 waits as long as it is of use for %s', async (_, hadFault, open, seconds) => {
  let now = 0;
  const look = async (): Promise<Work> => (now < 45_000 ? { ...IDLE, ...open } : IDLE);
  const options = { settleMs: 30_000, hadFault, signal: new AbortController().signal };
  await waitForRest(look, options, { monotonic: () => now }, async (ms) => void (now += ms));
  expect(now).toBe(1000 * seconds);
});
