/** The `userId` of this browser. It is random, because it stays in the log, which a name must not. */
import { signal } from '@preact/signals';
import { randomHex } from './random.ts';

const KEY = 'seatlog.user';

export const buyer = signal(localStorage.getItem(KEY) ?? `guest-${randomHex(3).slice(0, 5)}`);

localStorage.setItem(KEY, buyer.peek());
