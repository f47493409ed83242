/** What the organiser has chosen and typed, but not applied. It stays in the tab, by the id of the event that was opened. */
import type { EventUpload } from '@seatlog/contracts';
import { tabStorage } from '../../page/storage.ts';

const keyOf = (eventId = ''): string => `seatlog.event-draft.${eventId}`;

export function readDraft(eventId: string | undefined): EventUpload | null {
  return JSON.parse(tabStorage.getItem(keyOf(eventId)) ?? 'null') as EventUpload | null;
}

export function saveDraft(eventId: string | undefined, upload: EventUpload | null): void {
  // A draft that is too large for the storage stays in memory, and a reload must not bring back an older one.
  tabStorage.removeItem(keyOf(eventId));
  if (upload !== null) tabStorage.setItem(keyOf(eventId), JSON.stringify(upload));
}
