import { existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import path from 'node:path';

const FOLDER = path.resolve(import.meta.dirname, '../dist/shop');
const PAGES = /^\/($|hall\/[^/]+(\/payment\/[^/]+)?$|tickets($|\/[^/]+$))/;
const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
};

export function serveBuiltPages(request: IncomingMessage, response: ServerResponse): void {
  const { pathname } = new URL(request.url ?? '/', 'http://localhost');
  const file = PAGES.test(pathname) ? 'index.html' : path.posix.normalize(pathname).slice(1);
  const compressed = path.join(FOLDER, `${file}.br`);
  const type = TYPES[path.extname(file)];
  const isCompressed = existsSync(compressed);
  if (type === undefined || !(isCompressed || existsSync(path.join(FOLDER, file)))) {
    response.writeHead(404).end();
    return;
  }
  response.setHeader('content-type', type);
  response.setHeader('cache-control', file === 'index.html' ? 'no-cache' : 'public, max-age=31536000, immutable');
  if (isCompressed) response.setHeader('content-encoding', 'br');
  response.end(readFileSync(isCompressed ? compressed : path.join(FOLDER, file)));
}
