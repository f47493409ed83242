/** Moves the visitor between the waiting page and the shop, which are separate documents. */
import type { Place } from '@seatlog/contracts';
import { pause } from '../../page/http.ts';
import { backOff, countReloads, reload } from '../../page/reload.ts';

/** The shop requests an older place again. */
const MAX_AGE_MS = 30_000;
/** Another reload would cancel one that is only slow. */
const RELOAD_TIMEOUT_MS = 30_000;

interface HandedPlace {
  readonly place: Place;
  readonly at: number;
}

/** Resolves only if the page is still there, for example because the visitor has stopped the reload. */
export async function openShop(eventId: string, place: Place, left: AbortSignal): Promise<void> {
  // An API that does not know of the turn yet sends the waiting page again.
  const reloads = countReloads('turn');
  if (reloads > 0) await backOff(reloads - 1);
  if (left.aborted) return;
  history.replaceState(history.state, '', `/hall/${eventId}${location.search}`);
  scrollTo(0, 0);
  reload('turn', { handed: { place, at: Date.now() } satisfies HandedPlace });
  await pause(RELOAD_TIMEOUT_MS);
}

/** Returns the place with which the waiting page has just opened the shop. Later calls return null. */
export function takeHandedPlace(): Place | null {
  const { handed } = (history.state ?? {}) as { readonly handed?: HandedPlace };
  if (handed === undefined) return null;
  history.replaceState(null, '');
  return Date.now() - handed.at < MAX_AGE_MS ? handed.place : null;
}

export function openWaitingPage(eventId: string): void {
  location.replace(`/hall/${eventId}/queue`);
}
