import { setFlagsFromString } from 'node:v8';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { withPublicChecks } from '@seatlog/booking/public-shop';
import { bootstrapService, CONFIGURATION } from '@seatlog/service/nest';
import { Pages } from '@seatlog/service/pages';
import { AppModule } from './app.module.ts';
import { ClusterAppModule } from './cluster-app.module.ts';
import { clusterSchema, type Configuration, configurationSchema } from './configuration.ts';
import { allowUploads } from './events/allow-uploads.ts';
import { restrictAccess } from './http/restrict-access.ts';

// Each comparison of a large hall leaves garbage. By default, V8 lets the heap grow to four times its live size first.
setFlagsFromString('--heap-growing-percent=30');

const [appModule, schema] =
  process.env['SEATLOG_CLUSTER_ONLY'] === 'true' ? [ClusterAppModule, clusterSchema] : [AppModule, configurationSchema];

await bootstrapService('console', appModule, withPublicChecks('console', schema), {
  createAdapter: () => new FastifyAdapter({ forceCloseConnections: true }),
  configure: (app) => {
    restrictAccess(app);
    allowUploads(app);
    new Pages(app.get<Configuration>(CONFIGURATION).PAGES_FOLDER).serveAssets(app.getHttpAdapter().getInstance());
  },
});
