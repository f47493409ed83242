/** An HTTP server through which other programs of the same user control this one. */
import { hash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { AddressInfo } from 'node:net';
import { CommandError, InputError, OperationError } from '@seatlog/runtime';
import { parseBodies } from '@seatlog/service/request-body';
import { type FastifyError, fastify } from 'fastify';
import { prettifyError, ZodError } from 'zod';

const KEY_BYTES = 32;

/** Rejects a request. The message is shown to the user. */
export class ControlError extends Error {
  readonly statusCode: number;

  constructor(statusCode: number, message: string) {
    super(message);
    this.statusCode = statusCode;
  }
}

/**
 * Listens on loopback by default. Requests need the key as a bearer token, and must not come from a page of
 * another origin. Errors are returned as `{ detail }`.
 */
export class ControlServer implements AsyncDisposable {
  readonly key: string;
  /** Routes must be added before `listen`. */
  readonly routes = fastify({ forceCloseConnections: true });

  constructor(key = randomBytes(KEY_BYTES).toString('base64url')) {
    this.key = key;
    parseBodies(this.routes);
    this.routes.addHook('onRequest', async ({ headers }) => {
      const given = String(headers.authorization?.replace(/^Bearer /, ''));
      if (!timingSafeEqual(digest(given), digest(key))) throw new ControlError(401, 'The token is missing or wrong.');
      if ((headers.origin ?? this.url) !== this.url)
        throw new ControlError(403, 'Pages of other origins have no access.');
    });
    this.routes.setErrorHandler((error: FastifyError, _, reply) => {
      if (error instanceof ZodError) return reply.code(400).send({ detail: prettifyError(error) });
      if (error instanceof OperationError) return reply.code(400).send({ detail: `${error.message}; ${error.hint}` });
      const isRefusal = error instanceof CommandError || error instanceof InputError;
      return reply.code(isRefusal ? 400 : (error.statusCode ?? 500)).send({ detail: error.message });
    });
  }

  get url(): string {
    return `http://127.0.0.1:${(this.routes.server.address() as AddressInfo).port}`;
  }

  /** Port 0 selects a free one. */
  async listen(port = 0, host = '127.0.0.1'): Promise<void> {
    await this.routes.listen({ host, port });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.routes.close();
  }
}

const digest = (text: string): Buffer => hash('sha256', text, 'buffer');
