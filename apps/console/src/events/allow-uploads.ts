import { Readable } from 'node:stream';
import { PayloadTooLargeException } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { ClusterConfiguration } from '../configuration.ts';
import { operatorRefusal } from '../http/operator.guard.ts';

/** 16 MiB of files in base64, and an event file. A plan of the command's limit would not fit into a container's memory. */
const MAX_UPLOAD_BYTES = 24 * 2 ** 20;
/** Far more than an upload has. Millions of empty values fit into the size limit, but not into memory once they are parsed. */
const MAX_VALUES = 1000;
const [QUOTE, BACKSLASH, COMMA, BRACKET, BRACE] = Buffer.from('"\\,[{');

/** Raises the size limit of the routes for events. Their secret is checked before the body is read. */
export function allowUploads(app: NestFastifyApplication): void {
  const { OPERATOR_SECRET } = app.get<ClusterConfiguration>(CONFIGURATION);
  const server = app.getHttpAdapter().getInstance();
  server.addHook('onRoute', (route) => {
    if (route.url !== '/api/events' && route.url !== '/api/events/preview') return;
    route.bodyLimit = MAX_UPLOAD_BYTES;
    route.onRequest = (request, _reply, done) => done(operatorRefusal(request, OPERATOR_SECRET) ?? undefined);
    route.preParsing = async (_request, _reply, body) => Readable.from(withFewValues(body), { objectMode: false });
  });
}

/** Passes JSON on, and fails if it has too many values. It fails at the end, so that the client gets the response. */
async function* withFewValues(body: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let values = 0;
  let isInString = false;
  let isEscaped = false;
  for await (const chunk of body) {
    for (const byte of chunk) {
      if (isEscaped) isEscaped = false;
      else if (byte === QUOTE) isInString = !isInString;
      else if (isInString) isEscaped = byte === BACKSLASH;
      else if (byte === COMMA || byte === BRACKET || byte === BRACE) values += 1;
    }
    yield chunk;
  }
  if (values > MAX_VALUES) throw new PayloadTooLargeException(`The upload has more than ${MAX_VALUES} values.`);
}
