/**
 * Limits how many requests are handled concurrently, and rejects reservations while the process drains.
 *
 * A request acquires a slot when its handler starts and releases it when the handler settles. A client that
 * disconnects, or that sends or reads slowly, therefore cannot keep a slot: the handler settles anyway, because
 * everything it awaits has a timeout.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { BookingProblem } from '@seatlog/booking';
import type { HealthRegistry } from '@seatlog/service';
import type { FastifyInstance, RouteOptions } from 'fastify';
import { sendProblem } from '../http/problem.filter.ts';
import type { AdmissionGate, Decide } from './admission-gate.ts';

export interface AdmissionHookOptions {
  readonly reservations: AdmissionGate;
  readonly reads: AdmissionGate;
  readonly health: HealthRegistry;
  /** Called with the code of each rejection. */
  readonly onRejected: (code: string) => void;
}

/** Must be called before the routes are added, because it wraps each route as it is added. */
export function addAdmissionHook(server: FastifyInstance, options: AdmissionHookOptions): void {
  const { health } = options;
  decideEarly(server, options);
  server.addHook('onRoute', (route) => {
    if (isGuarded(route.url)) guard(route, options);
  });
  // Close each connection with its response while draining, or the server would wait for connections that clients keep open.
  server.addHook('onSend', (_request, reply, _payload, done) => {
    if (health.isDraining) void reply.header('connection', 'close');
    done();
  });
}

function requestSlot({ reservations, reads, health }: AdmissionHookOptions, isRead: boolean, decide: Decide): void {
  if (isRead) reads.request(decide);
  else if (health.isDraining) decide(new BookingProblem('SHUTTING_DOWN'));
  else reservations.request(decide);
}

/**
 * Decides before Fastify sees a request, because routing would be a large part of the cost of a rejection. This acquires no
 * slot, because a body may take long to arrive.
 */
function decideEarly({ server, routing }: FastifyInstance, options: AdmissionHookOptions): void {
  const responses = new WeakMap<BookingProblem, { readonly headers: string[]; readonly body: string }>();
  const reject = (response: ServerResponse, problem: BookingProblem): void => {
    options.onRejected(problem.code);
    const { headers, body } = responses.get(problem) ?? rawResponse(problem);
    responses.set(problem, { headers, body });
    if (options.health.isDraining) response.shouldKeepAlive = false;
    response.writeHead(problem.status, headers).end(body, 'latin1');
  };
  server.off('request', routing).prependListener('request', (request: IncomingMessage, response: ServerResponse) => {
    if (!isGuarded(request.url ?? '')) return routing(request, response);
    requestSlot(options, isReadMethod(request.method), (rejection) =>
      rejection === null ? routing(request, response) : reject(response, rejection),
    );
  });
}

function rawResponse(problem: BookingProblem): { readonly headers: string[]; readonly body: string } {
  const bytes = Buffer.from(JSON.stringify(problem.toDocument()));
  const headers = {
    'content-type': 'application/problem+json; charset=utf-8',
    'content-length': String(bytes.length),
    'retry-after': String(problem.retryAfterSeconds ?? 1),
  };
  // Node.js writes a string together with the headers.
  return { headers: Object.entries(headers).flat(), body: bytes.toString('latin1') };
}

function guard(route: RouteOptions, options: AdmissionHookOptions): void {
  const isRead = [route.method].flat().every(isReadMethod);
  const gate = isRead ? options.reads : options.reservations;
  const { handler } = route;
  route.handler = async function handleAdmitted(request, reply) {
    const rejection = await new Promise<BookingProblem | null>((resolve) =>
      requestSlot(options, isRead, (decision) => {
        if (decision === null) gate.enter();
        resolve(decision);
      }),
    );
    if (rejection !== null) {
      options.onRejected(rejection.code);
      return sendProblem(reply, rejection);
    }
    try {
      // Fastify would send an empty response if this returned undefined before the handler has replied.
      return (await handler.call(this, request, reply)) ?? reply;
    } finally {
      gate.leave();
    }
  };
}

function isReadMethod(method: string | undefined): boolean {
  return method === 'GET' || method === 'HEAD';
}

/** Health, metrics and documentation are always served. */
function isGuarded(url: string): boolean {
  return url.startsWith('/events') || url.startsWith('/reservations');
}
