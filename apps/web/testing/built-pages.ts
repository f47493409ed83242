import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import type { ShopSettings } from '@seatlog/contracts';

const FOLDER = path.resolve(import.meta.dirname, '../dist/shop');
const PAGES = /^\/($|door$|hall\/[^/]+(\/payment\/[^/]+)?$|tickets($|\/[^/]+$))/;
const TYPES: Readonly<Record<string, string>> = {
  '.js': 'text/javascript',
  '.woff2': 'font/woff2',
};

export function serveBuiltPages(request: IncomingMessage, response: ServerResponse, settings: ShopSettings): void {
  const { pathname } = new URL(request.url ?? '/', 'http://localhost');
  if (PAGES.test(pathname)) return sendDocument(response, settings);
  const file = path.posix.normalize(pathname).slice(1);
  const compressed = path.join(FOLDER, `${file}.br`);
  const type = TYPES[path.extname(file)];
  const isCompressed = existsSync(compressed);
  if (type === undefined || !(isCompressed || existsSync(path.join(FOLDER, file)))) {
    response.writeHead(404).end();
    return;
  }
  response.setHeader('content-type', type);
  response.setHeader('cache-control', 'public, max-age=31536000, immutable');
  if (isCompressed) response.setHeader('content-encoding', 'br');
  response.end(readFileSync(isCompressed ? compressed : path.join(FOLDER, file)));
}

function sendDocument(response: ServerResponse, settings: ShopSettings): void {
  const html = readFileSync(path.join(FOLDER, 'index.html'), 'utf8');
  const hashes = [...html.matchAll(/<(script|style)>(.*?)<\/\1>/gs)].map(
    ([, , text = '']) => `'sha256-${hash('sha256', text, 'base64')}'`,
  );
  const origins = `${settings.mapUrl} ${settings.consoleUrl ?? ''}`;
  response.writeHead(200, {
    'content-type': 'text/html; charset=utf-8',
    'content-encoding': 'gzip',
    'cache-control': 'no-cache',
    'content-security-policy': `default-src 'self' ${hashes.join(' ')}; img-src 'self' data:; connect-src 'self' ${origins}`,
  });
  response.end(gzipSync(html.replace('id="data">null', `id="data">${JSON.stringify(settings)}`)));
}
