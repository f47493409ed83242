import { FastifyAdapter } from '@nestjs/platform-fastify';
import { originsOnAnyLocalPort } from '@seatlog/service';
import { bootstrapService, CONFIGURATION } from '@seatlog/service/nest';
import { AppModule } from './app.module.ts';
import { type Configuration, configurationSchema } from './configuration.ts';

/** Closes connections whose client has stopped reading. The others get a heartbeat every 10 s. */
const CONNECTION_TIMEOUT_MS = 60_000;

await bootstrapService('seat-projector', AppModule, configurationSchema, {
  createAdapter: () =>
    new FastifyAdapter({ logger: false, connectionTimeout: CONNECTION_TIMEOUT_MS, forceCloseConnections: true }),
  configure: (app) => {
    const { SHOP_URL } = app.get<Configuration>(CONFIGURATION);
    app.enableCors({ origin: originsOnAnyLocalPort(SHOP_URL), methods: ['GET'] });
  },
});
