/**
 * Limits how many requests are handled concurrently, and rejects reservations while the process drains.
 *
 * A request acquires a slot when its handler starts and releases it when the handler settles. A client that
 * disconnects, or that sends or reads slowly, therefore cannot keep a slot: the handler settles anyway, because
 * everything it awaits has a timeout.
 */
import { BookingProblem } from '@seatlog/booking';
import type { HealthRegistry } from '@seatlog/service';
import type { FastifyInstance, FastifyReply, onRequestHookHandler, RouteOptions } from 'fastify';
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
  server.addHook('onRoute', (route) => {
    if (isGuarded(route.url)) guard(route, options);
  });
  // Close each connection with its response while draining, or the server would wait for connections that clients keep open.
  server.addHook('onSend', (_request, reply, _payload, done) => {
    if (health.isDraining) void reply.header('connection', 'close');
    done();
  });
}

function guard(route: RouteOptions, { reservations, reads, health, onRejected }: AdmissionHookOptions): void {
  const isRead = [route.method].flat().every((method) => method === 'GET' || method === 'HEAD');
  const gate = isRead ? reads : reservations;
  const request = (decide: Decide): void =>
    !isRead && health.isDraining ? decide(new BookingProblem('SHUTTING_DOWN')) : gate.request(decide);
  const reject = (reply: FastifyReply, problem: BookingProblem) => {
    onRejected(problem.code);
    return sendProblem(reply, problem);
  };

  // Decide before the body is parsed if possible. This acquires no slot, because a body may take long to arrive.
  const rejectEarly: onRequestHookHandler = (_request, reply, done) =>
    request((rejection) => (rejection === null ? done() : void reject(reply, rejection)));
  route.onRequest = [rejectEarly, route.onRequest ?? []].flat();

  const { handler } = route;
  route.handler = async function handleAdmitted(fastifyRequest, reply) {
    const rejection = await new Promise<BookingProblem | null>((resolve) =>
      request((decision) => {
        if (decision === null) gate.enter();
        resolve(decision);
      }),
    );
    if (rejection !== null) return reject(reply, rejection);
    try {
      // Fastify would send an empty response if this returned undefined before the handler has replied.
      return (await handler.call(this, fastifyRequest, reply)) ?? reply;
    } finally {
      gate.leave();
    }
  };
}

/** Health, metrics and documentation are always served. */
function isGuarded(url: string): boolean {
  return url.startsWith('/events') || url.startsWith('/reservations');
}
