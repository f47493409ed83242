/**
 * Puts the lines and the gates in front of the routes, and rejects orders while the process drains.
 *
 * A request waits in its line before Fastify sees it, because routing would be a large part of the cost of a refusal. It
 * takes a slot of its gate only while its handler runs. A client that disconnects, or that sends or reads slowly,
 * therefore cannot keep a slot: the handler settles anyway, because everything it awaits has a timeout.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { BookingProblem } from '@seatlog/booking';
import type { HealthRegistry } from '@seatlog/service';
import type { FastifyInstance, RouteOptions } from 'fastify';
import type { BareConnection } from '../http/bare-connection.ts';
import type { HttpAdapter } from '../http/http-adapter.ts';
import { sendProblem } from '../http/problem.filter.ts';
import { pickOrder } from './bare-orders.ts';
import { OVERLOADED } from './gate.ts';
import type { Gates, Lane } from './gates.ts';
import { rawResponse } from './raw-response.ts';

export interface SheddingOptions {
  readonly gates: Gates;
  readonly health: HealthRegistry;
  /** Called with the code of each rejection, and with `abandoned` for a request whose client has left the line. */
  readonly onRejected: (code: string) => void;
}

const SHUTTING_DOWN = new BookingProblem('SHUTTING_DOWN');
const ABANDONED = 'abandoned';
/** Probes, the door and the provider's webhooks are few, and must not wait behind a crowd. */
const ALWAYS_SERVED = /^\/(?:health|metrics|door|webhooks)\b/;

const arrivals = new WeakMap<IncomingMessage, number>();
/** The arrival of each order that has left the line, and that the HTTP server is about to read. */
const startedOrders = new WeakMap<Socket, number>();

/** Returns the milliseconds since the headers of a writing request arrived, which include its wait in the line. */
export function timeAtGate(request: IncomingMessage): number {
  const now = performance.now();
  return now - (arrivals.get(request) ?? now);
}

/** Must be called before the routes are added, because it wraps each route as it is added. */
export function shedLoad(adapter: HttpAdapter, options: SheddingOptions): void {
  const server = adapter.getInstance<FastifyInstance>();
  addLines(adapter, options);
  addBareOrders(adapter, options);
  server.addHook('onRoute', (route) => addGate(route, options));
  // Close each connection with its response while draining, or the server would wait for connections that clients keep open.
  server.addHook('onSend', (_request, reply, _payload, done) => {
    if (options.health.isDraining) void reply.header('connection', 'close');
    done();
  });
}

function addLines(adapter: HttpAdapter, options: SheddingOptions): void {
  const { gates, health, onRejected } = options;
  const { connections } = adapter;
  const { server, routing } = adapter.getInstance<FastifyInstance>();
  const reject = (response: ServerResponse, lane: Lane, problem: BookingProblem): void => {
    if (lane !== 'visitors') onRejected(problem.code);
    if (health.isDraining || connections.isOverLimit) response.shouldKeepAlive = false;
    const { headers, body } = rawResponse(problem);
    response.writeHead(problem.status, headers).end(body, 'latin1');
  };
  server.off('request', routing).prependListener('request', (request: IncomingMessage, response: ServerResponse) => {
    const { url = '', method = '', socket } = request;
    const since = connections.use(socket, response);
    const arrivedAt = startedOrders.get(socket);
    startedOrders.delete(socket);
    if (ALWAYS_SERVED.test(url)) return routing(request, response);
    const lane = laneOf(url, method);
    const closure = connections.isOverLimit ? OVERLOADED : closureOf(lane, options);
    if (closure !== null) return reject(response, lane, closure);
    if (lane === 'reservations') arrivals.set(request, arrivedAt ?? performance.now());
    if (arrivedAt !== undefined) return routing(request, response);
    const hasLeft = (): boolean => {
      if (!socket.writable && lane === 'reservations') onRejected(ABANDONED);
      return !socket.writable;
    };
    gates.lines[lane].join({
      since,
      start() {
        if (hasLeft()) return false;
        routing(request, response);
        return true;
      },
      refuse() {
        if (!hasLeft()) reject(response, lane, OVERLOADED);
      },
    });
  });
}

function addBareOrders(adapter: HttpAdapter, { gates, health, onRejected }: SheddingOptions): void {
  const joinLine = (connection: BareConnection): void => {
    const arrivedAt = performance.now();
    const close = (code: string): void => {
      connection.close();
      onRejected(code);
    };
    gates.lines.reservations.join({
      since: connection.since,
      start() {
        const isOpen = connection.read();
        if (isOpen) startedOrders.set(connection.serve(), arrivedAt);
        else close(ABANDONED);
        return isOpen;
      },
      refuse: () => close(connection.write(rawResponse(OVERLOADED).bytes) ? OVERLOADED.code : ABANDONED),
    });
  };
  adapter.onConnection = (connection) => {
    if (gates.isCrowded && !adapter.connections.isOverLimit && !health.isDraining) pickOrder(connection, joinLine);
    else connection.serve();
  };
}

function addGate(route: RouteOptions, { gates, health, onRejected }: SheddingOptions): void {
  const lanes = [route.method].flat().map((method) => laneOf(route.url, method));
  if (lanes.includes('visitors')) return;
  const isRead = !lanes.includes('reservations');
  const gate = isRead ? gates.reads : gates.reservations;
  const { handler } = route;
  route.handler = async function handleWithSlot(request, reply) {
    const rejection = !isRead && health.isDraining ? SHUTTING_DOWN : gate.tryEnter();
    if (rejection !== null) {
      onRejected(rejection.code);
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

function closureOf(lane: Lane, { gates, health }: SheddingOptions): BookingProblem | null {
  if (lane !== 'reservations') return null;
  return health.isDraining ? SHUTTING_DOWN : gates.reservations.closure();
}

function laneOf(url: string, method: string): Lane {
  if (!url.startsWith('/events') && !url.startsWith('/reservations')) return 'visitors';
  return method === 'GET' || method === 'HEAD' ? 'reads' : 'reservations';
}
