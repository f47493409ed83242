/**
 * The browser of one fan: its address, cookie and connections. It has one connection to the shop and one to the seat
 * map, and sends one request after the other on each.
 */
import type { Random } from '@seatlog/runtime';
import { addressOf } from './booking-api.ts';
import type { ApiRequest, ApiResponse, NoResponse, Transport } from './http-client.ts';
import { type Destination, OwnConnections } from './own-connections.ts';
import { isTransient, type Pause, pauseWithin, withRetries } from './retries.ts';
import type { Site } from './site.ts';

/** The shop gives no place to a client that looks like a crawler. */
const USER_AGENT =
  'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36';
const DEFAULT_RETRY_MS = 1000;
const RETRY_JITTER = 0.25;
/** A fan gives up when a request has kept failing for this many times their patience. */
export const RETRY_FACTOR = 3;

/** What a request is for. */
export type FanStep = 'page' | 'files' | 'place' | 'seatMap' | 'basket' | 'order' | 'ticket';

export interface BrowserOptions {
  readonly site: Site;
  readonly userId: string;
  readonly random: Random;
  /** How long a response may take. */
  readonly patienceMs: number;
  readonly pause: Pause;
}

export type ResponseListener = (step: FanStep, response: ApiResponse | NoResponse, request: ApiRequest) => void;

export class Browser implements Transport {
  /** The step of the next requests to the shop. */
  step: FanStep = 'page';
  /** The value of the session cookie. */
  session: string | null = null;
  readonly #options: BrowserOptions;
  readonly #onResponse: ResponseListener | undefined;
  readonly #headers: Record<string, string>;
  readonly #shop: OwnConnections;
  #map: OwnConnections | null = null;
  #isClosed = false;

  constructor(options: BrowserOptions, onResponse?: ResponseListener) {
    const { site, userId, patienceMs } = options;
    this.#options = options;
    this.#onResponse = onResponse;
    this.#headers = { 'user-agent': USER_AGENT, 'x-forwarded-for': addressOf(userId) };
    if (site.options.operatorSecret !== undefined) this.#headers['x-operator-secret'] = site.options.operatorSecret;
    this.#shop = new OwnConnections(site.shop, patienceMs);
  }

  /** Sends the cookie instead of a bearer token. */
  async send(request: ApiRequest): Promise<ApiResponse | NoResponse> {
    const headers = { ...this.#headers };
    for (const name in request.headers) if (name !== 'authorization') headers[name] ??= request.headers[name] ?? '';
    if (request.method !== 'GET') headers['origin'] = this.#options.site.origin;
    const response = await this.#retry(this.#shop, this.step, { ...request, headers });
    const cookies = response.status === null ? '' : (response.raw?.headers['set-cookie'] ?? '');
    const [, session] = /seatlog-session=([^;]+)/.exec(cookies) ?? [];
    if (session !== undefined) {
      this.#headers['cookie'] = [...new Set(cookies.match(/seatlog-session[^=]*=[^;]+/g))].join('; ');
      this.session = session;
    }
    return response;
  }

  /** The seat map can be on another host, so it gets neither the cookie nor the operator's secret. */
  sendToMap(map: Destination, request: ApiRequest): Promise<ApiResponse | NoResponse> {
    const { site, patienceMs } = this.#options;
    const headers = { ...request.headers, 'user-agent': USER_AGENT, origin: site.origin };
    return this.#retry((this.#map ??= new OwnConnections(map, patienceMs)), 'seatMap', { ...request, headers });
  }

  /** Resolves with the first bytes of a stream. Until `closeMap`, a lost stream is reported and opened again. */
  watchMap(map: Destination, request: ApiRequest): Promise<ApiResponse | NoResponse> {
    const reconnect = async (): Promise<void> => {
      if (this.#map !== connections) return;
      const lost = { status: null, body: {}, reason: 'the live seat map was disconnected' };
      this.#onResponse?.('seatMap', lost, request);
      if ((await this.#options.pause(this.retryDelayMs(lost))) && this.#map === connections)
        await this.watchMap(map, request);
    };
    const response = this.sendToMap(map, { ...request, onStreamEnd: () => void reconnect() });
    const connections = this.#map;
    return response;
  }

  closeMap(): void {
    const connections = this.#map;
    this.#map = null;
    void connections?.destroy();
  }

  /** Never less than the shop asks for. The random part spreads the fans who were refused together. */
  retryDelayMs(response: ApiResponse | NoResponse): number {
    const requestedMs = (response.status !== null && response.retryAfterMs) || DEFAULT_RETRY_MS;
    return requestedMs * (1 + RETRY_JITTER * this.#options.random.fraction());
  }

  destroy(): Promise<void> {
    this.#isClosed = true;
    this.closeMap();
    return this.#shop.destroy();
  }

  #retry(connections: OwnConnections, step: FanStep, request: ApiRequest): Promise<ApiResponse | NoResponse> {
    const { patienceMs, pause } = this.#options;
    const isOpen = (): boolean => !this.#isClosed && (connections === this.#shop || connections === this.#map);
    const send = async (): Promise<ApiResponse | NoResponse> => {
      while (isOpen()) {
        const isReused = connections.hasIdleConnection;
        const response = await connections.send(request);
        // A server may close an idle connection at any time, so browsers repeat such a request without showing an error.
        if (response.status === null && (!isOpen() || (isReused && response.code !== 'ETIMEDOUT'))) continue;
        this.#onResponse?.(step, response, request);
        return response;
      }
      return { status: null, body: {}, reason: 'the fan has left' };
    };
    // The buyer repeats an order, because its journal needs each response.
    const delayOf = (response: ApiResponse | NoResponse): number | null =>
      step !== 'order' && isOpen() && isTransient(response) ? this.retryDelayMs(response) : null;
    return withRetries(send, delayOf, pauseWithin(RETRY_FACTOR * patienceMs, pause));
  }
}
