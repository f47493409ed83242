/**
 * Puts the line and the gates in front of the routes, and rejects orders while the process drains.
 *
 * A request waits in the line as soon as its route is known, before any other hook has run or its body is read. It
 * takes a slot of its gate only while its handler runs. A client that disconnects, or that sends or reads slowly,
 * therefore cannot keep a slot: the handler settles anyway, because everything it awaits has a timeout.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { BookingProblem } from '@seatlog/booking';
import type { HealthRegistry } from '@seatlog/service';
import type { FastifyInstance, FastifyReply, RouteOptions } from 'fastify';
import type { BareConnection } from '../http/bare-connection.ts';
import { failoverHeaders } from '../http/failover.ts';
import type { HttpAdapter } from '../http/http-adapter.ts';
import { sendProblem } from '../http/problem.filter.ts';
import { keyOf, pickOrder } from './bare-orders.ts';
import { OVERLOADED } from './gate.ts';
import type { Gates } from './gates.ts';
import { rawResponse } from './raw-response.ts';
import { clientOf } from './retries.ts';
import { isReading, laneOf, type Track, trackOf, TRACKS } from './tracks.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** Null if the request does not wait in the line. */
    track: Track | null;
  }
}

export interface SheddingOptions {
  readonly gates: Gates;
  readonly health: HealthRegistry;
  /** Called with the code of each rejection, and with `abandoned` for a request whose client has left the line. */
  readonly onRejected: (code: string) => void;
}

const SHUTTING_DOWN = new BookingProblem('SHUTTING_DOWN');
const ABANDONED = 'abandoned';
const MAX_RECONNECT_MS = 200;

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
  addLine(adapter, options);
  addBareOrders(adapter, options);
  addRetries(server, options);
  server.addHook('onRoute', (route) => addGate(route, options));
  // Close each connection with its response while draining, or the server would wait for connections that clients keep open.
  server.addHook('onSend', (_request, reply, _payload, done) => {
    if (options.health.isDraining) void reply.header('connection', 'close');
    done();
  });
}

function addLine(adapter: HttpAdapter, options: SheddingOptions): void {
  const { connections } = adapter;
  adapter.admit = (request, reply, proceed) => {
    const { socket } = request.raw;
    const since = connections.use(socket, reply.raw);
    const arrivedAt = startedOrders.get(socket);
    startedOrders.delete(socket);
    const track = trackOf(request, options.gates.hasPlace);
    if (shouldDisconnect(track, adapter)) reply.raw.shouldKeepAlive = false;
    if (track === null) return proceed();
    request.track = track;
    const refusal = refusalOf(track, adapter, options);
    if (refusal !== null) return reject(reply, track, refusal, options);
    if (request.method !== 'GET') arrivals.set(request.raw, arrivedAt ?? performance.now());
    if (arrivedAt === undefined) wait({ reply, track, since, proceed }, options);
    else proceed();
  };
}

/** Returns why a request may not even wait, or null. */
function refusalOf(track: Track, { connections }: HttpAdapter, options: SheddingOptions): BookingProblem | null {
  if (track.isProgram && connections.isOverLimit) return OVERLOADED;
  if (!track.isWrite) return null;
  return options.health.isDraining ? SHUTTING_DOWN : options.gates.reservations.closure();
}

interface Arrival {
  readonly reply: FastifyReply;
  readonly track: Track;
  /** When the client began to wait, which can be before its connection was accepted. */
  readonly since: number;
  readonly proceed: () => void;
}

function wait({ reply, track, since, proceed }: Arrival, options: SheddingOptions): void {
  const { socket } = reply.request.raw;
  const hasLeft = (): boolean => {
    const isClosed = socket.destroyed || socket.writableEnded;
    if (isClosed && track.isWrite) options.onRejected(ABANDONED);
    return isClosed;
  };
  options.gates.line.join(track.name, {
    // `since` assumes that a connection has waited since the rush began, so a long rush would refuse its last visitors.
    since: track.isOfQueue ? performance.now() : since,
    start() {
      if (hasLeft()) return false;
      proceed();
      return true;
    },
    refuse() {
      if (!hasLeft()) reject(reply, track, OVERLOADED, options);
    },
  });
}

function reject(reply: FastifyReply, track: Track, problem: BookingProblem, options: SheddingOptions): void {
  const { gates, health, onRejected } = options;
  if (!track.isOfQueue) onRejected(problem.code);
  if (reply.headers(failoverHeaders(problem)).sendErrorPage?.(problem.status)) return;
  const { headers, body } = rawResponse(problem, gates.retries.secondsFor(problem, track, clientOf(reply.request)));
  const response = reply.hijack().raw;
  if (health.isDraining) response.setHeader('connection', 'close');
  response.writeHead(problem.status, headers).end(body, 'latin1');
}

/**
 * Visitors in a queue are silent for a long time, and their connections must not replace those of shoppers. But a visitor
 * who may just be getting the turn keeps the connection if a new one would wait behind a rush.
 */
function shouldDisconnect(track: Track | null, { connections, acceptQueues }: HttpAdapter): boolean {
  if (connections.isOverLimit) return true;
  if (!connections.isNearLimit) return false;
  return track === TRACKS.arriving || (track === TRACKS.waiting && acceptQueues.delayMs < MAX_RECONNECT_MS);
}

function addBareOrders(adapter: HttpAdapter, { gates, health, onRejected }: SheddingOptions): void {
  const joinLine = (connection: BareConnection): void => {
    const arrivedAt = performance.now();
    const close = (code: string): void => {
      connection.close();
      onRejected(code);
    };
    gates.line.join('program writes', {
      since: connection.since,
      start() {
        const isOpen = connection.read();
        if (isOpen) startedOrders.set(connection.serve(), arrivedAt);
        else close(ABANDONED);
        return isOpen;
      },
      refuse() {
        const seconds = gates.retries.secondsFor(OVERLOADED, TRACKS.program.writes, keyOf(connection));
        close(connection.write(rawResponse(OVERLOADED, seconds).bytes) ? OVERLOADED.code : ABANDONED);
      },
    });
  };
  adapter.onConnection = (connection) => {
    if (gates.line.isBehind('program writes') && !adapter.connections.isOverLimit && !health.isDraining)
      pickOrder(connection, joinLine);
    else connection.serve();
  };
}

/** Measures how fast each track is served, and lets the problems of the routes name a moment too. */
function addRetries(server: FastifyInstance, { gates: { retries } }: SheddingOptions): void {
  server.decorateRequest('track', null);
  server.decorateReply('scheduleRetry', function (this: FastifyReply, problem: BookingProblem): number | undefined {
    const { request } = this;
    return request.track ? retries.secondsFor(problem, request.track, clientOf(request)) : undefined;
  });
  server.addHook('onSend', ({ track }, reply, _payload, done) => {
    if (track) retries.countResponse(track, reply.statusCode);
    done();
  });
}

function addGate(route: RouteOptions, { gates, health, onRejected }: SheddingOptions): void {
  const lane = laneOf(route.config);
  if (lane !== 'paying' && lane !== 'shopping') return;
  const isRead = [route.method].flat().every(isReading);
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
