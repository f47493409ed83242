import { createServer } from 'node:http';
import { config } from './config.js';

/** Responds on HEALTH_PORT with 200, or with 503 and the reason if `check` throws. */
export function serveHealth(check: () => void): void {
  if (config.HEALTH_PORT === undefined) return;
  const server = createServer((_request, response) => {
    try {
      check();
      response.end('ok');
    } catch (error) {
      response.writeHead(503).end(String(error));
    }
  });
  server.listen(config.HEALTH_PORT, config.HOST).unref();
}
