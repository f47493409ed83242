/** Reads the bodies of requests in the same way on all HTTP servers. Their limit is 1 MiB, unless a server sets one. */
import { parse as parseForm } from 'node:querystring';
import { brotliDecompressSync, gunzipSync, inflateSync } from 'node:zlib';
import { decodeCharacters, errorMessage, formatSize, parseJson, quoted } from '@seatlog/runtime';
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

const decompressors = new Map([
  ['gzip', gunzipSync],
  ['x-gzip', gunzipSync],
  ['deflate', inflateSync],
  ['br', brotliDecompressSync],
]);

/** Has the fields of the package http-errors, by which Fastify and Nest recognize an error of the client. */
class BodyError extends Error {
  readonly status: number;
  readonly statusCode: number;
  readonly expose = true;

  constructor(status: 400 | 413 | 415, message: string) {
    super(message);
    this.status = status;
    this.statusCode = status;
  }
}

/**
 * Replaces the body parsers of a server. A body is JSON, a form or plain text, in any encoding that text files may
 * have, and may be compressed. An empty body is no body, whatever its type. A route with `rawBodyLimit` in its config
 * gets the bytes instead.
 */
export function parseBodies(server: FastifyInstance): void {
  server.removeAllContentTypeParsers();
  server.addContentTypeParser<Buffer>('*', { parseAs: 'buffer' }, (request, bytes, done) => {
    if (request.routeOptions.config.rawBodyLimit !== undefined) return done(null, bytes);
    let body: unknown;
    try {
      body = bytes.length === 0 || request.is404 ? undefined : parseBody(request, bytes);
    } catch (error) {
      return done(error instanceof BodyError ? error : new BodyError(400, errorMessage(error)));
    }
    done(null, body);
  });
  // Fastify's messages name neither the limit nor the remedy.
  server.addHook('onError', (request, _reply, error, done) => {
    if (error.code === 'FST_ERR_CTP_BODY_TOO_LARGE') error.message = tooLarge(request);
    if (error.code === 'FST_ERR_CTP_INVALID_MEDIA_TYPE') error.message = `The Content-Type is malformed; ${USE_JSON}`;
    done();
  });
}

function parseBody(request: FastifyRequest, bytes: Buffer): unknown {
  const { headers } = request;
  const type = (headers['content-type'] ?? '').split(';', 1).join('').trim().toLowerCase();
  const isJson = JSON_TYPE.test(type);
  if (!isJson && !DEFAULT_TYPES.includes(type)) throw unsupported(type);
  const text = decodeCharacters(decompress(request, bytes), 'The body');
  if (text.trim() === '') return undefined;
  if (isJson) return parseJsonBody(text);
  if (!JSON_START.test(text)) return type === FORM_TYPE ? parseForm(text) : text;
  // Browsers let any page send these types to other origins without a preflight request.
  if (headers.origin !== undefined && headers['sec-fetch-site'] !== 'same-origin') throw unsupported(type);
  return parseJsonBody(text);
}

function decompress(request: FastifyRequest, bytes: Buffer): Buffer {
  const coding = (request.headers['content-encoding'] ?? '').trim().toLowerCase();
  const decompressor = decompressors.get(coding);
  // Clients also put names of character sets into this header.
  if (decompressor === undefined && coding !== 'zstd' && coding !== 'compress') return bytes;
  if (decompressor === undefined) throw new BodyError(415, `The Content-Encoding ${coding} is not supported; use gzip`);
  try {
    return decompressor(bytes, { maxOutputLength: request.routeOptions.bodyLimit });
  } catch (error) {
    if (error instanceof RangeError) throw new BodyError(413, `${tooLarge(request)} after decompression`);
    throw new BodyError(400, `The Content-Encoding is ${coding}, but the body is not: ${errorMessage(error)}`);
  }
}

function parseJsonBody(text: string): unknown {
  const body = parseJson(text, 'The body is not valid JSON');
  let level = [body].filter(isObject);
  for (let depth = 1; level.length > 0; depth++) {
    if (depth > MAX_DEPTH) throw new BodyError(400, `The body is nested deeper than the limit of ${MAX_DEPTH} levels`);
    if (level.some(namesPrototype))
      throw new BodyError(400, 'The body must not set __proto__ or constructor.prototype');
    level = level.flatMap((object) => Object.values(object).filter(isObject));
  }
  return body;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function namesPrototype(object: Readonly<Record<string, unknown>>): boolean {
  const constructor: unknown = object.constructor;
  return Object.hasOwn(object, '__proto__') || (isObject(constructor) && Object.hasOwn(constructor, 'prototype'));
}

function tooLarge(request: FastifyRequest): string {
  return `The body is larger than the limit of ${formatSize(request.routeOptions.bodyLimit)}`;
}

function unsupported(type: string): BodyError {
  return new BodyError(415, `The Content-Type is ${type === '' ? 'missing' : quoted(type)}; ${USE_JSON}`);
}
