/** What the organiser has chosen and typed, but not applied. It stays in the tab, by the id of the event that was opened. */
import type { EventUpload, StoredEvent } from '@seatlog/contracts';
import { tabStorage } from '../../page/storage.ts';

/** The stored events that an edit is based on, by their ids. The summary is missing until a preview has shown it. */
export type Bases = Readonly<Record<string, Pick<StoredEvent, 'revision'> & Partial<StoredEvent>>>;

export interface Draft extends EventUpload {
  readonly bases?: Bases;
}

const keyOf = (eventId = ''): string => `seatlog.event-draft.${eventId}`;

export function readDraft(eventId: string | undefined): Draft | null {
  return JSON.parse(tabStorage.getItem(keyOf(eventId)) ?? 'null') as Draft | null;
}

export function saveDraft(eventId: string | undefined, draft: Draft | null): void {
  // A draft that is too large for the storage stays in memory, and a reload must not bring back an older one.
  tabStorage.removeItem(keyOf(eventId));
  if (draft !== null) tabStorage.setItem(keyOf(eventId), JSON.stringify(draft));
}
