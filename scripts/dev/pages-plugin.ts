/**
 * Puts Vite in front of a service. The service gets every request that is not for a source file, so it still sets the
 * session and chooses between the shop and the waiting page. Its built document is then replaced by the source of it.
 */
import { readFileSync } from 'node:fs';
import { type IncomingMessage, request as send, type ServerResponse } from 'node:http';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import type { Plugin, ViteDevServer } from 'vite';

const OF_VITE = /^\/(@|src\/|node_modules\/|__)/;
const DATA = /(?<=id="data">).*?(?=<\/script>)/s;

/** `urlOfService` returns undefined while the demo starts. */
export function inFrontOf(site: string, urlOfService: () => string | undefined): Plugin {
  return {
    name: 'in-front-of-service',
    configureServer(vite) {
      vite.middlewares.use((request, response, next) => {
        if (OF_VITE.test(request.url ?? '')) return next();
        forward(request, response, urlOfService())
          .then((upstream) =>
            isNavigation(request) && upstream.headers['content-type']?.startsWith('text/html')
              ? sendDocument(vite, site, upstream, response)
              : sendUnchanged(upstream, response),
          )
          .catch(() => sendUnavailable(response));
      });
    },
    // Vite reloads only a page whose address is the path of its document.
    hotUpdate({ file }) {
      if (file.endsWith('.html')) this.environment.hot.send({ type: 'full-reload' });
    },
  };
}

/** Only browsers ask for XHTML. Simulated fans need the built pages. */
function isNavigation({ headers }: IncomingMessage): boolean {
  return headers.accept?.includes('application/xhtml+xml') === true;
}

function forward(request: IncomingMessage, response: ServerResponse, url = ''): Promise<IncomingMessage> {
  const headers = { ...request.headers, ...(isNavigation(request) && { 'accept-encoding': 'identity' }) };
  return new Promise((resolve, reject) => {
    const outgoing = send(new URL(url), { method: request.method, path: request.url, headers, agent: false }, resolve);
    request.pipe(outgoing.on('error', reject));
    response.on('close', () => outgoing.destroy());
  });
}

function sendUnchanged(upstream: IncomingMessage, response: ServerResponse): Promise<void> {
  response.writeHead(upstream.statusCode ?? 502, upstream.headers).flushHeaders();
  return pipeline(upstream, response);
}

async function sendDocument(
  vite: ViteDevServer,
  site: string,
  upstream: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { statusCode = 502, headers } = upstream;
  const built = await text(upstream);
  // Other documents, such as that of the API's routes, have no source here.
  if (!built.includes('<main class="fallback"')) return void response.writeHead(statusCode, headers).end(built);
  const isWaiting = headers['x-seatlog-page'] === 'waiting';
  const file = `/src/${site}/${isWaiting ? 'waiting-room/waiting' : statusCode === 503 ? 'busy/busy' : 'index'}.html`;
  const source = readFileSync(path.join(vite.config.root, file), 'utf8')
    .replace(/<link\s+rel="preload"[^>]*>/, '')
    .replaceAll(/(?<=(?:src|href)=")\.[^"]*/g, (relative) => path.posix.join(file, '..', relative));
  const html = (await vite.transformIndexHtml(file, source)).replace(DATA, () => DATA.exec(built)?.[0] ?? 'null');
  // Vite adds styles to the page, which the policy of the built document forbids.
  const replaced = { 'content-length': Buffer.byteLength(html), 'content-security-policy': "frame-ancestors 'none'" };
  response.writeHead(statusCode, { ...headers, ...replaced }).end(html);
}

function sendUnavailable(response: ServerResponse): void {
  if (response.headersSent) return void response.destroy();
  response.writeHead(502, { 'content-type': 'text/plain', 'retry-after': '1', refresh: '1' });
  response.end('The service is not running. This page tries again by itself, and the terminal shows any error.\n');
}
