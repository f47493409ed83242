/** Serves web pages as `apps/web` builds them: one HTML file, which selects the page by its path, and its assets. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { fastifyStatic } from '@fastify/static';
import type { FastifyInstance, FastifyReply } from 'fastify';

const NOT_BUILT = `The pages have not been built. Run this command, then reload:

    npm run build

The API works without the pages.
`;

/** Serves scripts, styles and fonts. Their names contain a hash of their content, so browsers never ask again. */
export function serveAssets(server: FastifyInstance, folder: string): void {
  void server.register(fastifyStatic, {
    root: path.join(folder, 'assets'),
    prefix: '/assets/',
    preCompressed: true,
    immutable: true,
    maxAge: '1y',
    index: false,
    // The folder may not exist yet.
    suppressWarning: true,
  });
}

/**
 * The page may connect to its own origin and to `otherOrigins`. `directives` are added to its content security policy.
 * Requires `serveAssets`.
 */
export function sendPage(
  reply: FastifyReply,
  folder: string,
  otherOrigins: readonly string[] = [],
  directives: readonly string[] = [],
): void {
  if (!existsSync(path.join(folder, 'index.html'))) {
    void reply.status(503).type('text/plain; charset=utf-8').send(NOT_BUILT);
    return;
  }
  const origins = ["'self'", ...otherOrigins].join(' ');
  void reply
    .header('cache-control', 'private, no-cache')
    .header(
      'content-security-policy',
      ["default-src 'self'", `connect-src ${origins}`, ...directives, "frame-ancestors 'none'"].join('; '),
    )
    .sendFile('index.html', folder, { cacheControl: false });
}
