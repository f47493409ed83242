import { randomHex } from './random.ts';
import { browserStorage } from '../page/storage.ts';

const KEY = 'seatlog.user';

/** Returns the `userId` of this browser. It is random, because it stays in the log, which a name must not. */
export function identifyBuyer(): string {
  const userId = browserStorage.getItem(KEY) ?? `buyer-${randomHex(3).slice(0, 5)}`;
  browserStorage.setItem(KEY, userId);
  return userId;
}

/** False until a tab of this browser asks for seats. Until then, the server has no basket and no orders to read. */
export function isKnownBuyer(): boolean {
  return browserStorage.getItem(KEY) !== null;
}
