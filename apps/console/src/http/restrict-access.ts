/**
 * Restricts which web pages can use the API, because most routes that read need no secret: the console listens on loopback, and
 * any page in the operator's browser can send requests there.
 *
 * - The `Host` header must name this console. Otherwise a page could point a name of its own to 127.0.0.1, and read the
 *   responses as if they came from its own origin (DNS rebinding).
 * - Pages of other origins get no response, except that the shop may use `sharedRoutes`.
 *
 * Clients that are not browsers send no `Origin`, and are not restricted. With `PROTECT_CONSOLE`, every client
 * needs the operator secret.
 */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { LOOPBACK_HOSTS, originsOf } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ClusterConfiguration } from '../configuration.ts';
import { operatorRefusal } from './operator.guard.ts';

const sharedRoutes = /^\/api\/(journeys\/|audit\/|stage\/(ghosts|crowd)$)/;
const PREFLIGHT_CACHE_SECONDS = 600;

export function restrictAccess(app: NestFastifyApplication): void {
  const { SHOP_URL, CONSOLE_URL, OPERATOR_SECRET, PROTECT_CONSOLE } = app.get<ClusterConfiguration>(CONFIGURATION);
  const hosts = new Set([...LOOPBACK_HOSTS, new URL(CONSOLE_URL).hostname]);
  const shop = SHOP_URL === undefined ? [] : originsOf(SHOP_URL);
  const own = originsOf(CONSOLE_URL);

  const checkRequest = async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
    const path = pathOf(request);
    if (!path.startsWith('/api/')) return;
    if (!hosts.has(request.hostname)) {
      return reject(reply, 421, 'UNKNOWN_HOST', `Use ${CONSOLE_URL}, or set CONSOLE_URL to the address in use.`);
    }
    const { origin } = request.headers;
    // Behind a forwarded port, the console's own pages have another port, which the Host header has too.
    if (origin === undefined || own.includes(origin) || URL.parse(origin)?.host === request.host) return;
    if (!shop.includes(origin) || !sharedRoutes.test(path)) {
      return reject(
        reply,
        403,
        'FOREIGN_ORIGIN',
        `Pages of ${origin} cannot use this route. SHOP_URL is ${SHOP_URL ?? 'not set'}, and CONSOLE_URL is ${CONSOLE_URL}. Set them to the addresses in use.`,
      );
    }
    void reply.header('access-control-allow-origin', origin).header('vary', 'origin');
    if (request.method !== 'OPTIONS') return;
    void reply
      .header('access-control-allow-methods', 'GET, PUT')
      .header('access-control-allow-headers', 'content-type')
      .header('access-control-max-age', PREFLIGHT_CACHE_SECONDS);
    await reply.code(204).send();
  };
  const checkSecret = async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
    const refusal = pathOf(request).startsWith('/api/') ? operatorRefusal(request, OPERATOR_SECRET) : null;
    if (refusal !== null) await reply.code(refusal.getStatus()).send(refusal.problem);
  };
  const server = app.getHttpAdapter().getInstance();
  server.addHook('onRequest', checkRequest);
  if (PROTECT_CONSOLE) server.addHook('onRequest', checkSecret);
}

/** Prefers the route, because the router also accepts escaped letters in the URL. Preflight requests have no route. */
function pathOf(request: FastifyRequest): string {
  const [path = ''] = (request.routeOptions.url ?? request.url).split('?');
  return path;
}

async function reject(reply: FastifyReply, status: number, code: string, hint: string): Promise<void> {
  await reply.code(status).send({ code, detail: 'The request was rejected to protect the console', hint });
}
