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
import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify';
import type { BareConnection } from '../http/bare-connection.ts';
import { failoverHeaders } from '../http/failover.ts';
import type { HttpAdapter } from '../http/http-adapter.ts';
import type { Lane } from '../http/lanes.ts';
import { sendProblem } from '../http/problem.filter.ts';
import { pickOrder } from './bare-orders.ts';
import { OVERLOADED } from './gate.ts';
import type { Gates, TrackName } from './gates.ts';
import { rawResponse } from './raw-response.ts';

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
  server.addHook('onRoute', (route) => addGate(route, options));
  // Close each connection with its response while draining, or the server would wait for connections that clients keep open.
  server.addHook('onSend', (_request, reply, _payload, done) => {
    if (options.health.isDraining) void reply.header('connection', 'close');
    done();
  });
}

function addLine(adapter: HttpAdapter, options: SheddingOptions): void {
  const { gates, health, onRejected } = options;
  const { connections } = adapter;
  const reject = (reply: FastifyReply, track: TrackName, problem: BookingProblem): void => {
    if (!isOfQueue(track)) onRejected(problem.code);
    if (reply.headers(failoverHeaders(problem)).sendErrorPage?.(problem.status)) return;
    const { headers, body } = rawResponse(problem);
    const response = reply.hijack().raw;
    if (health.isDraining) response.setHeader('connection', 'close');
    response.writeHead(problem.status, headers).end(body, 'latin1');
  };
  adapter.admit = (request, reply, proceed) => {
    const { socket } = request.raw;
    const since = connections.use(socket, reply.raw);
    const arrivedAt = startedOrders.get(socket);
    startedOrders.delete(socket);
    if (connections.isOverLimit) reply.raw.shouldKeepAlive = false;
    const track = trackOf(request, gates);
    if (track === null) return proceed();
    if (shouldDisconnect(track, adapter)) reply.raw.shouldKeepAlive = false;
    const isWrite = track.endsWith('writes');
    if (connections.isOverLimit && track.startsWith('program')) return reject(reply, track, OVERLOADED);
    const closure = isWrite ? closureOf(options) : null;
    if (closure !== null) return reject(reply, track, closure);
    if (request.method !== 'GET') arrivals.set(request.raw, arrivedAt ?? performance.now());
    if (arrivedAt !== undefined) return proceed();
    const hasLeft = (): boolean => {
      const isClosed = socket.destroyed || socket.writableEnded;
      if (isClosed && isWrite) onRejected(ABANDONED);
      return isClosed;
    };
    gates.line.join(track, {
      // `since` assumes that a connection has waited since the rush began, so a long rush would refuse its last visitors.
      since: isOfQueue(track) ? performance.now() : since,
      start() {
        if (hasLeft()) return false;
        proceed();
        return true;
      },
      refuse() {
        if (!hasLeft()) reject(reply, track, OVERLOADED);
      },
    });
  };
}

/**
 * Visitors in a queue are silent for a long time, and their connections must not replace those of shoppers. But a visitor
 * who may just be getting the turn keeps the connection if a new one would wait behind a rush.
 */
function shouldDisconnect(track: TrackName, { connections, acceptQueues }: HttpAdapter): boolean {
  if (!connections.isNearLimit) return false;
  return track === 'arriving' || (track === 'waiting' && acceptQueues.delayMs < MAX_RECONNECT_MS);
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
      refuse: () => close(connection.write(rawResponse(OVERLOADED).bytes) ? OVERLOADED.code : ABANDONED),
    });
  };
  adapter.onConnection = (connection) => {
    if (gates.line.isBehind('program writes') && !adapter.connections.isOverLimit && !health.isDraining)
      pickOrder(connection, joinLine);
    else connection.serve();
  };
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

function closureOf({ gates, health }: SheddingOptions): BookingProblem | null {
  return health.isDraining ? SHUTTING_DOWN : gates.reservations.closure();
}

/** Returns null for a request that does not wait. */
function trackOf(request: FastifyRequest, gates: Gates): TrackName | null {
  const lane = request.is404 ? 'arriving' : laneOf(request.routeOptions.config);
  if (lane === 'express') return null;
  if (lane === 'arriving') return lane;
  if (lane === 'waiting') return gates.hasPlace(request) ? lane : 'arriving';
  return `${request.headers.cookie === undefined ? 'program' : lane} ${isReading(request.method) ? 'reads' : 'writes'}`;
}

function isOfQueue(track: TrackName): boolean {
  return track === 'waiting' || track === 'arriving';
}

function laneOf(config: RouteOptions['config']): Lane {
  return (config?.lane as Lane | undefined) ?? 'shopping';
}

function isReading(method: string): boolean {
  return method === 'GET' || method === 'HEAD';
}
