import type { FastifyInstance } from 'fastify';

/** A client that leaves before its body has arrived is no error of the service, and there is nobody to respond to. */
export function ignoreAbortedRequests(server: FastifyInstance): void {
  server.addHook('onRequest', ({ raw }, reply, done) => {
    // Runs before the listener of the body parser. Fastify calls no error handler for a hijacked reply.
    raw.once('error', () => {
      if (!raw.complete) void reply.hijack();
    });
    done();
  });
}
