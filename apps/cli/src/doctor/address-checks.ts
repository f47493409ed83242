/**
 * The part of `seatlog doctor` that visits a public shop at its address. Many networks do not let a machine reach its own
 * public address. If Compose names the proxy, a visit to it therefore tells that case from a shop that is down.
 */
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import { text } from 'node:stream/consumers';
import { errorMessage } from '@seatlog/runtime';
import { field, readConfiguration } from '@seatlog/service';
import { z } from 'zod';
import type { Terminal } from '../context.ts';
import type { Finding } from './cluster-checks.ts';

const TIMEOUT_MS = 20_000;
/** No public authority signs a certificate for these names, so Caddy does that itself. */
const PRIVATE_NAME = /(^|\.)(localhost|local|internal|home\.arpa)$/;
/** Errors that can also come from the network of this machine. */
const NO_ROUTE = /^(ABORT_ERR|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|EAI_AGAIN)$/;
/** A sign-in or a CDN can turn a program away, and let buyers in. */
const TURNED_AWAY = /^HTTP (30[237]|401|403|429)$/;

const schema = z.object({ PUBLIC_SHOP: field.boolean, SHOP_URL: field.baseUrl, SHOP_PROXY: z.string() }).partial();

export interface VisitFailure {
  readonly code: string;
  readonly reason: string;
}

/** Connects to `host` and asks for the URL. Returns null if the shop responds. */
type Visit = (url: URL, host: string) => Promise<VisitFailure | null>;

export async function checkAddress(env: Terminal['env'], visit: Visit = visitShop): Promise<Finding[]> {
  let settings: z.infer<typeof schema>;
  try {
    settings = readConfiguration(schema, env);
  } catch (error) {
    return [{ status: 'warning', message: `cannot visit the shop: ${errorMessage(error)}` }];
  }
  const { PUBLIC_SHOP, SHOP_URL, SHOP_PROXY } = settings;
  if (PUBLIC_SHOP !== true || SHOP_URL === undefined) return [];
  const url = new URL(`${SHOP_URL}/shop.json`);
  const atProxy = SHOP_PROXY === undefined ? null : await visit(url, SHOP_PROXY);
  if (atProxy !== null) {
    const hint = `read \`docker compose logs proxy\`; for a certificate, ${url.hostname} must point at this machine, with the ports 80 and 443 open`;
    // Docker knows only the names of running containers.
    const reason = /^(ENOTFOUND|EAI_AGAIN)$/.test(atProxy.code) ? 'it is not running' : atProxy.reason;
    return [{ status: 'failed', message: `the proxy does not serve ${SHOP_URL}: ${reason}`, hint }];
  }
  const hasProxy = SHOP_PROXY !== undefined;
  // In a container, such a name leads to the container itself, or nowhere.
  const failure = hasProxy && PRIVATE_NAME.test(url.hostname) ? null : await visit(url, url.hostname);
  if (failure === null) return [{ status: 'ok', message: `the shop responds at ${SHOP_URL}` }];
  const { code, reason } = failure;
  if (NO_ROUTE.test(code) || TURNED_AWAY.test(code) || (hasProxy && code === 'ECONNREFUSED')) {
    const message = `the shop cannot be reached at ${SHOP_URL} from here: ${reason}`;
    return [{ status: 'warning', message, hint: 'open it from another network, because buyers may still reach it' }];
  }
  const hint = 'check the DNS record of this name, its certificate, and the proxy or Ingress';
  return [{ status: 'failed', message: `the shop cannot be reached at ${SHOP_URL}: ${reason}`, hint }];
}

async function visitShop(url: URL, host: string): Promise<VisitFailure | null> {
  const request = (url.protocol === 'https:' ? https : http).get(url, {
    hostname: host.replace(/^\[(.*)\]$/, '$1'),
    // Node.js also takes the name for TLS from this header.
    headers: { host: url.host },
    rejectUnauthorized: !PRIVATE_NAME.test(url.hostname),
    agent: false,
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  // The response reports an error that comes after its head.
  request.on('error', () => {});
  try {
    const [response] = (await once(request, 'response')) as [http.IncomingMessage];
    const code = `HTTP ${response.statusCode}`;
    if (response.statusCode !== 200) return { code, reason: `the response is ${code}` };
    return (await text(response)).includes('"mapUrl"') ? null : { code, reason: 'another site responds' };
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    const reason = code === 'ABORT_ERR' ? `no response within ${TIMEOUT_MS / 1000} s` : errorMessage(error).trim();
    return { code, reason };
  } finally {
    request.destroy();
  }
}
