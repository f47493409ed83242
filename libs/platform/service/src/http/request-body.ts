/** Reads the bodies of requests in the same way on all HTTP servers. Their limit is 1 MiB, unless a server sets one. */
import { parse as parseForm } from 'node:querystring';
import { formatSize, quoted } from '@seatlog/runtime';
import type { FastifyInstance, FastifyRequest } from 'fastify';

declare module 'fastify' {
  interface FastifyContextConfig {
    readonly rawBodyLimit?: number;
    /** For a service that lets requests wait while it is busy. Those in the lane `express` never wait. */
    readonly lane?: string;
  }
}

/** `JSON.stringify` and schemas are recursive, and overflow the stack at a few thousand levels. */
const MAX_DEPTH = 64;
const JSON_TYPE = /^application\/(?:[\w.-]+\+)?json$/;
const FORM_TYPE = 'application/x-www-form-urlencoded';
/** What curl and `fetch` send if the user sets no type. */
const DEFAULT_TYPES = ['', 'text/plain', FORM_TYPE];
/** cmd.exe passes single quotes on. Such a body is invalid JSON, not a form. */
const JSON_START = /^\s*'?[[{]/;
const USE_JSON = 'send JSON with the header Content-Type: application/json';
const INVALID_JSON = 'The body is not valid JSON, or sets __proto__ or constructor.prototype';
const TOO_DEEP = `The body is nested deeper than the limit of ${MAX_DEPTH} levels`;

const utf8 = new TextDecoder('utf-8', { fatal: true });

/** Has the fields of the package http-errors, by which Fastify and Nest recognize an error of the client. */
class BodyError extends Error {
  readonly status: number;
  readonly statusCode: number;
  readonly expose = true;

  constructor(status: 400 | 415, message: string) {
    super(message);
    this.status = status;
    this.statusCode = status;
  }
}

/**
 * Replaces the body parsers of a server. A body is JSON, a form or plain text, in UTF-8. An empty body is no body,
 * whatever its type. A route with `rawBodyLimit` in its config gets the bytes instead.
 */
export function parseBodies(server: FastifyInstance): void {
  const parseJson = server.getDefaultJsonParser('error', 'error');
  server.removeAllContentTypeParsers();
  server.addContentTypeParser<Buffer>('*', { parseAs: 'buffer' }, (request, bytes, done) => {
    if (request.routeOptions.config.rawBodyLimit !== undefined) return done(null, bytes);
    if (bytes.length === 0 || request.is404) return done(null, undefined);
    const { headers } = request;
    const type = (headers['content-type'] ?? '').split(';', 1).join('').trim().toLowerCase();
    const isJson = JSON_TYPE.test(type);
    if (!isJson && !DEFAULT_TYPES.includes(type)) return done(unsupported(type));
    let text: string;
    try {
      text = utf8.decode(bytes);
    } catch {
      return done(new BodyError(400, 'The body is not text in UTF-8; send it in UTF-8, and do not compress it'));
    }
    if (text.trim() === '') return done(null, undefined);
    if (!isJson && !JSON_START.test(text)) return done(null, type === FORM_TYPE ? parseForm(text) : text);
    // Browsers let any page send the default types to other origins without a preflight request.
    if (!isJson && headers.origin !== undefined && headers['sec-fetch-site'] !== 'same-origin')
      return done(unsupported(type));
    void parseJson(request, text, (error, body: unknown) => {
      if (error !== null) return done(new BodyError(400, INVALID_JSON));
      done(isTooDeep(body) ? new BodyError(400, TOO_DEEP) : null, body);
    });
  });
  // Fastify's messages name neither the limit nor the remedy.
  server.addHook('onError', (request, _reply, error, done) => {
    if (error.code === 'FST_ERR_CTP_BODY_TOO_LARGE') error.message = tooLarge(request);
    if (error.code === 'FST_ERR_CTP_INVALID_MEDIA_TYPE') error.message = `The Content-Type is malformed; ${USE_JSON}`;
    done();
  });
}

function isTooDeep(body: unknown): boolean {
  let level = [body].filter(isObject);
  for (let depth = 0; depth < MAX_DEPTH && level.length > 0; depth++) {
    level = level.flatMap((object) => Object.values(object).filter(isObject));
  }
  return level.length > 0;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function tooLarge(request: FastifyRequest): string {
  return `The body is larger than the limit of ${formatSize(request.routeOptions.bodyLimit)}`;
}

function unsupported(type: string): BodyError {
  return new BodyError(415, `The Content-Type is ${type === '' ? 'missing' : quoted(type)}; ${USE_JSON}`);
}
