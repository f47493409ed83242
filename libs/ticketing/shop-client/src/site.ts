/** What all fans of one shop have in common. Each fan downloads the shop's document, but only the first one parses it. */
import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import { type ShopSettings, shopSettingsSchema, type WaitingDocument } from '@seatlog/contracts';
import { Destination } from './own-connections.ts';
import type { ParsedResponse } from './response-parser.ts';

const MAX_DOCUMENT_BYTES = 4 * 2 ** 20;

export interface SiteOptions {
  readonly url: string;
  /** Replaces the address of the seat map that the shop gives to browsers, which a container cannot reach. */
  readonly mapUrl?: string | undefined;
  /** Lifts the limits per address, in a shop that does not trust the header with the addresses of the fans. */
  readonly operatorSecret?: string | undefined;
}

export interface ShopDocument {
  /** The paths of the scripts, styles and fonts that it names. Files of other hosts are left out. */
  readonly files: readonly string[];
  /** Null if the page has to request them. */
  readonly settings: ShopSettings | null;
}

export class Site {
  readonly options: SiteOptions;
  readonly shop: Destination;
  readonly origin: string;
  #map: Destination | undefined;
  #parsed: { readonly body: Buffer; readonly document: ShopDocument | null } | undefined;
  #queues: { readonly body: Buffer; readonly eventIds: ReadonlySet<string> } | undefined;

  constructor(options: SiteOptions) {
    this.options = options;
    this.shop = new Destination(options.url);
    this.origin = new URL(options.url).origin;
  }

  mapOf({ mapUrl }: ShopSettings): Destination {
    return (this.#map ??= new Destination(this.options.mapUrl ?? mapUrl));
  }

  /** Returns null if the response is not the shop's document, such as the login page of a proxy. */
  read(response: ParsedResponse): ShopDocument | null {
    if (this.#parsed === undefined || !this.#parsed.body.equals(response.body))
      this.#parsed = { body: response.body, document: parseDocument(response) };
    return this.#parsed.document;
  }

  /** Returns the events that have a queue, according to a waiting page. */
  queuesIn(response: ParsedResponse): ReadonlySet<string> {
    if (this.#queues === undefined || !this.#queues.body.equals(response.body))
      this.#queues = { body: response.body, eventIds: new Set(parseQueues(response)) };
    return this.#queues.eventIds;
  }
}

function parseDocument(response: ParsedResponse): ShopDocument | null {
  try {
    const { text, data } = decode(response);
    const tags = text.matchAll(/<(?:script|link)\b[^>]*\b(?:src|href)="(\/assets\/[^"\s]+)"/g);
    const files = [...new Set(tags.map(([, path = '']) => path))];
    return files.length === 0 ? null : { files, settings: shopSettingsSchema.nullable().parse(data) };
  } catch {
    return null;
  }
}

function parseQueues(response: ParsedResponse): string[] {
  try {
    return (decode(response).data as WaitingDocument).events.flatMap(({ eventId, hasQueue }) =>
      hasQueue ? eventId : [],
    );
  } catch {
    return [];
  }
}

/** `data` is what the API has written into the page. */
function decode({ headers, body }: ParsedResponse): { readonly text: string; readonly data: unknown } {
  const decompress = { br: brotliDecompressSync, gzip: gunzipSync }[headers['content-encoding'] ?? ''];
  const text = String(decompress?.(body, { maxOutputLength: MAX_DOCUMENT_BYTES }) ?? body);
  const [, data = 'null'] = /<script[^>]* id="data">(.*?)<\/script>/s.exec(text) ?? [];
  return { text, data: JSON.parse(data) };
}
