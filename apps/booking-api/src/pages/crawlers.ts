import type { FastifyRequest } from 'fastify';

/**
 * Most crawlers name themselves or a page about them. Cubot makes phones. The list is short on purpose: a person who is
 * mistaken for a crawler needs an extra click, whereas a crawler that is missed runs no script in most cases.
 */
const CRAWLER =
  /(?<!cu)bot\b|crawl|spider|slurp|preview|https?:\/\/|externalhit|^whatsapp|google(?:other|-inspection|-read)|lighthouse|^(?:curl|wget)\//i;

/** Returns whether nobody is going to look at the page: the request is from a crawler, a link preview or a monitor. */
export function isCrawler({ method, headers }: Pick<FastifyRequest, 'method' | 'headers'>): boolean {
  return method === 'HEAD' || CRAWLER.test(headers['user-agent'] ?? '');
}
