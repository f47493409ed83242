import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { ClusterConfiguration } from '../configuration.ts';
import { operatorRefusal } from '../http/operator.guard.ts';

/** 16 MiB of files in base64, and an event file. A plan of the command's limit would not fit into a container's memory. */
const MAX_UPLOAD_BYTES = 24 * 2 ** 20;

/** Raises the size limit of the routes for events. Their secret is checked before the body is read. */
export function allowUploads(app: NestFastifyApplication): void {
  const { OPERATOR_SECRET } = app.get<ClusterConfiguration>(CONFIGURATION);
  const server = app.getHttpAdapter().getInstance();
  server.addHook('onRoute', (route) => {
    if (route.url !== '/api/events' && route.url !== '/api/events/preview') return;
    route.bodyLimit = MAX_UPLOAD_BYTES;
    route.onRequest = (request, _reply, done) => done(operatorRefusal(request as never, OPERATOR_SECRET) ?? undefined);
  });
}
