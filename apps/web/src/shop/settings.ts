import { signal } from '@preact/signals';
import type { ShopSettings } from '@seatlog/contracts';
import { readDocumentData } from '../page/document-data.ts';
import { pause, sendRequest } from '../page/http.ts';
import { enableMapFallback } from '../page/map-fallback.ts';

/** The API writes them into the document. With a document from elsewhere, they are null until loaded. */
export const settings = signal(readDocumentData() as ShopSettings | null);
settings.subscribe((shop) => shop !== null && enableMapFallback(shop.mapUrl));

export async function loadSettings(): Promise<void> {
  while (settings.peek() === null) {
    const reply = await sendRequest<ShopSettings>('/shop.json');
    if (reply.ok) settings.value = reply.value;
    else await pause(reply.retryAfterMs);
  }
}
