/**
 * The servers that the shop's pages use, in one process: the shop with its API, the seat map and the console, each on
 * its own port. They follow the contracts of `@seatlog/view-contracts`, keep everything in memory, and can fail on
 * request. For tests and development, never shipped.
 */
import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type {
  BasketRequest,
  BestSeatsRequest,
  GhostBuyers,
  ReservationRequest,
  SeatingPlan,
  ShopSettings,
} from '@seatlog/contracts';
import { BookingError, BookingSimulation } from './booking-simulation.ts';
import { HallSimulation } from './hall-simulation.ts';
import { orderJourney, refundJourney } from './journeys.ts';
import { serveBuiltPages } from './built-pages.ts';
import { STRIPE_STAND_IN } from './stripe-stand-in.ts';
import { galaPlan } from './plans.ts';

export type RequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

export interface ShopServerOptions {
  readonly plans?: readonly SeatingPlan[];
  /** Duration of a hold. Default 4 minutes. */
  readonly holdMs?: number;
  readonly hasBaskets?: boolean;
  readonly hasConsole?: boolean;
  /** Offers Stripe's Payment Element, with a stand-in for its script. */
  readonly hasStripe?: boolean;
  /** Port of the shop. The other servers use free ports. */
  readonly port?: number;
  /** Handles requests for pages and their files. By default, the built pages are served. */
  readonly servePages?: RequestHandler;
}

/** Changes the response to the next request that matches. */
export interface Fault {
  readonly method: string;
  /** Beginning of the path. */
  readonly path: string;
  /** `lost` processes the request, and closes the connection without a response. */
  readonly effect: BookingError | 'lost';
}

interface Call {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly url: URL;
  readonly body: unknown;
}

/** Handles a call and returns the JSON response, or undefined if it has responded itself. */
type Route = readonly [method: string, path: RegExp, handle: (call: Call, id: string) => unknown];

const SESSION = /session=([\w-]+)/;

export class ShopServer {
  readonly halls: readonly HallSimulation[];
  readonly bookings: readonly BookingSimulation[];
  ghostBuyers: GhostBuyers = { perMinute: 120 };
  readonly #options: ShopServerOptions;
  readonly #servers: Server[] = [];
  readonly #faults: Fault[] = [];
  #urls = { shop: '', map: '', console: '' };

  private constructor(options: ShopServerOptions) {
    const { plans = [galaPlan], holdMs = 240_000 } = options;
    this.#options = options;
    this.halls = plans.map((plan) => new HallSimulation(plan));
    this.bookings = this.halls.map((hall) => new BookingSimulation({ hall, holdMs }));
  }

  static async start(options: ShopServerOptions = {}): Promise<ShopServer> {
    const server = new ShopServer(options);
    const map = await server.#listen(server.#mapRoutes());
    const console = await server.#listen(server.#consoleRoutes());
    const shop = await server.#listen(
      server.#shopRoutes(),
      options.port,
      options.servePages ?? ((request, response) => serveBuiltPages(request, response, server.#settings())),
    );
    server.#urls = { shop, map, console };
    return server;
  }

  get url(): string {
    return this.#urls.shop;
  }

  /** Origins that the pages may use. */
  get origins(): readonly string[] {
    return Object.values(this.#urls);
  }

  get hall(): HallSimulation {
    return this.halls[0] ?? raise(new Error('The server has no hall'));
  }

  get booking(): BookingSimulation {
    return this.bookings[0] ?? raise(new Error('The server has no hall'));
  }

  addFault(...faults: readonly Fault[]): void {
    this.#faults.push(...faults);
  }

  async close(): Promise<void> {
    for (const hall of this.halls) hall.close();
    for (const server of this.#servers) server.closeAllConnections();
    await Promise.all(this.#servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }

  #settings(): ShopSettings {
    const { hasBaskets = true, hasConsole = true, hasStripe = false } = this.#options;
    return {
      mapUrl: this.#urls.map,
      consoleUrl: hasConsole ? this.#urls.console : null,
      baskets: hasBaskets,
      waitingRoom: false,
      challenges: true,
      ...(hasStripe ? { stripe: { publishableKey: 'pk_test_1', scriptUrl: '/stripe.js' } } : {}),
    };
  }

  #shopRoutes(): readonly Route[] {
    const { hasBaskets = true } = this.#options;
    const events = () =>
      this.halls.map(({ plan: { eventId, name, startsAt, currency, seats, sections, ...plan } }) => {
        const priceFrom = Math.min(...sections.map(({ price }) => price));
        const { saleStartsAt, saleEndsAt, cancelledAt } = plan;
        return {
          eventId,
          name,
          startsAt,
          saleStartsAt,
          saleEndsAt,
          cancelledAt,
          currency,
          seats,
          priceFrom,
          test: true,
        };
      });
    return [
      ['GET', /^\/shop\.json$/, () => this.#settings()],
      ['GET', /^\/events$/, events],
      [
        'GET',
        /^\/stripe\.js$/,
        ({ response }) => void response.setHeader('content-type', 'text/javascript').end(STRIPE_STAND_IN),
      ],
      ['GET', /^\/events\/([^/]+)\/basket$/, ({ request }, id) => this.#bookingOf(id).readBasket(sessionOf(request))],
      [
        'GET',
        /^\/reservations$/,
        ({ request }) => this.bookings.flatMap((booking) => booking.listOrders(sessionOf(request))),
      ],
      [
        'PUT',
        /^\/events\/([^/]+)\/basket$/,
        ({ request, body }, id) => {
          if (!hasBaskets) throw new BookingError(404, 'NOT_FOUND');
          return this.#bookingOf(id).putBasket(sessionOf(request), body as BasketRequest);
        },
      ],
      [
        'POST',
        /^\/events\/([^/]+)\/basket\/best$/,
        ({ request, body }, id) => this.#bookingOf(id).pickSeats(sessionOf(request), body as BestSeatsRequest),
      ],
      [
        'POST',
        /^\/events\/([^/]+)\/basket\/extension$/,
        ({ request, body }, id) =>
          this.#bookingOf(id).extendBasket(sessionOf(request), (body as { readonly token: string }).token),
      ],
      [
        'POST',
        /^\/events\/([^/]+)\/reservations$/,
        ({ request, response, body }, id) => {
          response.statusCode = 202;
          const key = String(request.headers['idempotency-key']);
          return this.#bookingOf(id).reserve(sessionOf(request), key, body as ReservationRequest);
        },
      ],
      ['GET', /^\/reservations\/([^/]+)$/, (_call, token) => this.#bookingOfOrder(token).statusOf(token)],
      [
        'DELETE',
        /^\/reservations\/([^/]+)$/,
        ({ response }, token) => {
          response.statusCode = 202;
          return this.#bookingOfOrder(token).cancel(token);
        },
      ],
    ];
  }

  #mapRoutes(): readonly Route[] {
    return [
      [
        'GET',
        /^\/halls$/,
        () => this.halls.map(({ plan: { eventId, revision }, counts }) => ({ eventId, revision, counts })),
      ],
      ['GET', /^\/halls\/([^/]+)$/, (_call, id) => this.#hallOf(id).plan],
      ['GET', /^\/halls\/([^/]+)\/snapshot$/, (_call, id) => this.#hallOf(id).snapshot()],
      [
        'GET',
        /^\/halls\/([^/]+)\/stream$/,
        ({ response, url }, id) => this.#hallOf(id).connect(response, url.searchParams.get('after')),
      ],
    ];
  }

  #consoleRoutes(): readonly Route[] {
    const orderOf = (orderId: string) => {
      const orders = this.bookings.flatMap((booking) => [...booking.orders.values()]);
      const order = orders.find(({ reservation }) => reservation.orderId === orderId);
      if (order === undefined) throw new BookingError(404, 'NOT_FOUND');
      return { seats: order.reservation.seats.map(({ seatId }) => seatId), isRejected: order.status === 'REJECTED' };
    };
    return [
      ['GET', /^\/api\/journeys\/([^/]+)$/, (_call, id) => orderJourney(orderOf(id).seats)],
      [
        'GET',
        /^\/api\/journeys\/([^/]+)\/refund$/,
        (_call, id) => refundJourney(orderOf(id).seats, orderOf(id).isRejected),
      ],
      [
        'GET',
        /^\/api\/audit\/([^/]+)$/,
        () => ({
          at: Date.now(),
          oversold: 0,
          lost: 0,
          duplicated: 0,
          missingRefunds: 0,
          lateRefusals: 2,
          inFlight: 0,
        }),
      ],
      ['GET', /^\/api\/stage\/ghosts$/, () => this.ghostBuyers],
      ['PUT', /^\/api\/stage\/ghosts$/, ({ body }) => (this.ghostBuyers = body as GhostBuyers)],
    ];
  }

  async #listen(routes: readonly Route[], port = 0, fallback: RequestHandler = respondNotFound): Promise<string> {
    const server = createServer((request, response) => void this.#handle(routes, fallback, request, response));
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    this.#servers.push(server);
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  async #handle(
    routes: readonly Route[],
    fallback: RequestHandler,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const url = new URL(request.url ?? '/', 'http://localhost');
    response.setHeader('access-control-allow-origin', this.#urls.shop);
    response.setHeader('access-control-allow-methods', 'GET, PUT');
    response.setHeader('access-control-allow-headers', 'content-type');
    if (request.method === 'OPTIONS') return void response.writeHead(204).end();
    const route = routes.find(([method, path]) => method === request.method && path.test(url.pathname));
    if (route === undefined) {
      this.#addSession(request, response);
      return fallback(request, response);
    }
    const [, path, handle] = route;
    const fault = this.#takeFault(request.method ?? '', url.pathname);
    try {
      if (fault !== undefined && fault.effect !== 'lost') throw fault.effect;
      const body = request.method === 'GET' ? null : await readJson(request);
      const content = await handle({ request, response, url, body }, path.exec(url.pathname)?.[1] ?? '');
      if (fault !== undefined) return void request.socket.destroy();
      if (content !== undefined) sendJson(response, content);
    } catch (error) {
      if (!(error instanceof BookingError)) throw error;
      response.statusCode = error.status;
      if (error.status === 503) response.setHeader('retry-after', '1');
      sendJson(response, error.problem);
    }
  }

  #takeFault(method: string, pathname: string): Fault | undefined {
    const index = this.#faults.findIndex((fault) => fault.method === method && pathname.startsWith(fault.path));
    return index === -1 ? undefined : this.#faults.splice(index, 1)[0];
  }

  #addSession(request: IncomingMessage, response: ServerResponse): void {
    if (!SESSION.test(request.headers.cookie ?? '')) {
      response.setHeader('set-cookie', `session=${randomUUID()}; HttpOnly; SameSite=Lax; Path=/`);
    }
  }

  #hallOf(eventId: string): HallSimulation {
    return this.halls.find(({ plan }) => plan.eventId === eventId) ?? raise(new BookingError(404, 'NOT_FOUND'));
  }

  #bookingOf(eventId: string): BookingSimulation {
    return this.bookings[this.halls.indexOf(this.#hallOf(eventId))] ?? raise(new BookingError(404, 'NOT_FOUND'));
  }

  #bookingOfOrder(token: string): BookingSimulation {
    return this.bookings.find(({ orders }) => orders.has(token)) ?? raise(new BookingError(404, 'NOT_FOUND'));
  }
}

function raise(error: Error): never {
  throw error;
}

function sessionOf(request: IncomingMessage): string {
  return SESSION.exec(request.headers.cookie ?? '')?.[1] ?? raise(new BookingError(401, 'SESSION_REQUIRED'));
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  const chunks = await Array.fromAsync(request as AsyncIterable<Buffer>);
  return chunks.length === 0 ? null : JSON.parse(Buffer.concat(chunks).toString('utf8'));
}

function sendJson(response: ServerResponse, content: unknown): void {
  response.setHeader('content-type', 'application/json; charset=utf-8');
  response.end(JSON.stringify(content));
}

function respondNotFound(_request: IncomingMessage, response: ServerResponse): void {
  response.statusCode = 404;
  sendJson(response, { code: 'NOT_FOUND', detail: 'This route does not exist', hint: '' });
}
