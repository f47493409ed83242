import { hash } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import { declaredDetails, featuredFirst } from '@seatlog/booking';
import type { ShopSettings, WaitingDocument, WaitingEvent } from '@seatlog/contracts';
import { CONFIGURATION } from '@seatlog/service/nest';
import { Pages } from '@seatlog/service/pages';
import type { FastifyReply } from 'fastify';
import { performanceName } from '@seatlog/seating-plans';
import type { CatalogueEntry } from '../catalogue/catalogue.service.ts';
import { describeEvent } from '../catalogue/describe-event.ts';
import type { Configuration } from '../configuration.ts';

/** What Stripe.js and its wallet Link need, according to Stripe's integration security guide. Banks are reached by a redirect. */
const STRIPE = {
  // The path names the release of Stripe's API, which must be that of the package `stripe`.
  scriptUrl: 'https://js.stripe.com/endive/stripe.js',
  origins: ['https://link.com', 'https://*.link.com', 'https://api.stripe.com'],
  sources: {
    'script-src': ['https://js.stripe.com', 'https://*.js.stripe.com'],
    'frame-src': [
      'https://js.stripe.com',
      'https://*.js.stripe.com',
      'https://hooks.stripe.com',
      'https://link.com',
      'https://*.link.com',
    ],
    'img-src': ['https://*.link.com'],
  },
};

export interface ListedEvents {
  readonly entries: readonly CatalogueEntry[];
  /** Ids of events. */
  readonly withQueue: readonly string[];
}

/** The three documents of the shop. None depends on the visitor, so each is compressed once. */
@Injectable()
export class DocumentsService {
  readonly settings: ShopSettings;
  readonly pages: Pages;
  /** Hashes of the ids and revisions, so that a visitor of the start page does not cost a long key for all events. */
  readonly #versions = new WeakMap<ListedEvents['entries'], string>();

  constructor(@Inject(CONFIGURATION) private readonly configuration: Configuration) {
    const { MAP_URL: mapUrl, CONSOLE_URL: consoleUrl = null, STRIPE_PUBLISHABLE_KEY: publishableKey } = configuration;
    const hasStripe = configuration.STRIPE_SECRET_KEY !== undefined && publishableKey !== undefined;
    const orderFields = declaredDetails.flatMap(({ name, label, input }) =>
      input === null ? [] : { name, label, ...input },
    );
    this.settings = {
      mapUrl,
      consoleUrl,
      baskets: true,
      waitingRoom: configuration.WAITING_ROOM === 'auto',
      ...(configuration.PAYMENT_SIMULATOR_URL === undefined ? {} : { challenges: true }),
      ...(hasStripe ? { stripe: { publishableKey, scriptUrl: STRIPE.scriptUrl } } : {}),
      ...(orderFields.length > 0 && { orderFields }),
    };
    const ownOrigins = [mapUrl, consoleUrl].flatMap((url) => (url === null ? [] : [new URL(url).origin]));
    this.pages = new Pages(configuration.PAGES_FOLDER, {
      'connect-src': [...ownOrigins, ...(hasStripe ? STRIPE.origins : [])],
      ...(hasStripe && STRIPE.sources),
    });
  }

  sendShop(reply: FastifyReply): void {
    this.pages.send(reply, { file: 'index.html', fillIn: (html) => withData(html, this.settings) });
  }

  sendWaitingPage(reply: FastifyReply, { entries, withQueue }: ListedEvents, takesPlace: boolean): void {
    const version =
      this.#versions.get(entries) ??
      hash('sha256', entries.map(({ event }) => `${event.eventId} ${event.revision}`).join());
    this.#versions.set(entries, version);
    this.pages.send(reply.header('x-seatlog-page', 'waiting'), {
      file: 'waiting.html',
      variant: `${takesPlace} ${version} ${withQueue.join()}`,
      fillIn: (html) => {
        const listed = entries.map((entry) => toWaitingEvent(entry, withQueue.includes(entry.event.eventId)));
        const events = featuredFirst(listed, this.configuration.FEATURED_EVENTS);
        return withData(withTitle(html, events), { events, takesPlace });
      },
    });
  }

  /** Returns false unless the request is a browser's navigation, and a page can explain the status. */
  sendErrorPage(reply: FastifyReply, status: number): boolean {
    const { method, headers, is404 } = reply.request;
    // Some programs accept HTML too, but only browsers ask for XHTML.
    if (method !== 'GET' || !headers.accept?.includes('application/xhtml+xml')) return false;
    if (status >= 500) this.sendBusyPage(reply);
    else if (is404) this.sendShop(reply.status(status));
    return status >= 500 || is404;
  }

  /** For a navigation that is refused. The page explains that, and tries again. */
  sendBusyPage(reply: FastifyReply): void {
    this.pages.send(reply.status(503).header('retry-after', '5'), { file: 'busy.html' });
  }
}

function toWaitingEvent(entry: CatalogueEntry, hasQueue: boolean): WaitingEvent {
  const { eventId, name, venue, startsAt, timeZone, currency, priceFrom, ...rest } = describeEvent(entry);
  const sale = { saleStartsAt: rest.saleStartsAt, saleEndsAt: rest.saleEndsAt, cancelledAt: rest.cancelledAt };
  return { eventId, name, venue, startsAt, timeZone, currency, priceFrom, ...sale, hasQueue };
}

function withData(html: string, data: ShopSettings | WaitingDocument): string {
  const json = JSON.stringify(data).replaceAll('<', '\\u003c');
  return html.replace(/(?<=id="data">)\s*null/, () => json);
}

/** A link preview runs no script, so it finds the name of the event only here. */
function withTitle(html: string, [event, ...others]: readonly WaitingEvent[]): string {
  if (event === undefined || others.length > 0) return html;
  const name = performanceName(event).replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
  return html.replace(
    '<title>Seatlog</title>',
    () => `<title>${name}</title><meta property="og:title" content="${name}">`,
  );
}
