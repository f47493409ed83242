import { signal } from '@preact/signals';
import type { ShopSettings } from '@seatlog/contracts';
import { readDocumentData } from '../page/document-data.ts';
import { pause, sendRequest } from '../page/http.ts';

/** The API writes them into the document. With a document from elsewhere, they are null until loaded. */
export const settings = signal(readDocumentData() as ShopSettings | null);

export async function loadSettings(): Promise<void> {
  while (settings.peek() === null) {
    const reply = await sendRequest<ShopSettings>('/shop.json');
    if (reply.ok) settings.value = reply.value;
    else await pause(reply.retryAfterMs);
  }
}
