import { hash } from 'node:crypto';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { negotiate } from '@fastify/accept-negotiator';
import type { FastifyReply, FastifyRequest } from 'fastify';

const compress = promisify(gzip);

/** Ignores `*`, for which the library would choose an encoding that the same header refuses. */
export function chooseEncoding<Name extends string>(
  headers: FastifyRequest['headers'],
  offered: Name[],
): Name | undefined {
  return negotiate(headers['accept-encoding']?.toLowerCase().replaceAll('*', '') ?? '', offered) ?? undefined;
}

/** JSON that is encoded once and sent to many clients. */
export interface JsonText {
  readonly plain: string;
  readonly gzip: Buffer;
  readonly etag: string;
}

export type JsonBody = string | Buffer | undefined;

export async function encodeJson(value: unknown): Promise<JsonText> {
  const plain = JSON.stringify(value);
  return { plain, gzip: await compress(plain), etag: `W/"${hash('sha256', plain, 'base64url')}"` };
}

/** Sets the headers of a response, and returns its body. The status is 304 if the client has the current text. */
export function respondWithJson(text: JsonText, { method, headers }: FastifyRequest, reply: FastifyReply): JsonBody {
  void reply.type('application/json; charset=utf-8').headers({ etag: text.etag, vary: 'accept-encoding' });
  const tags = headers['if-none-match'] ?? '';
  // The comparison is weak, so a tag matches with and without its prefix (RFC 9110, 13.1.2).
  if (tags === '*' || tags.includes(text.etag.replace('W/', ''))) {
    void reply.status(304);
    // A 304 may state only the length of the full response. For HEAD, Fastify always states a length, and drops the body.
    if (method !== 'HEAD') return undefined;
  }
  if (chooseEncoding(headers, ['gzip']) === undefined) return text.plain;
  void reply.header('content-encoding', 'gzip');
  return text.gzip;
}
