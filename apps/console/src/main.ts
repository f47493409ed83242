import { FastifyAdapter } from '@nestjs/platform-fastify';
import { bootstrapService, CONFIGURATION } from '@seatlog/service/nest';
import { serveAssets } from '@seatlog/service/pages';
import { AppModule } from './app.module.ts';
import { ClusterAppModule } from './cluster-app.module.ts';
import { clusterSchema, type Configuration, configurationSchema } from './configuration.ts';
import { allowUploads } from './events/allow-uploads.ts';
import { restrictAccess } from './http/restrict-access.ts';

const [appModule, schema] =
  process.env['SEATLOG_CLUSTER_ONLY'] === 'true' ? [ClusterAppModule, clusterSchema] : [AppModule, configurationSchema];

await bootstrapService('console', appModule, schema, {
  createAdapter: () => new FastifyAdapter({ forceCloseConnections: true }),
  configure: (app) => {
    restrictAccess(app);
    allowUploads(app);
    serveAssets(app.getHttpAdapter().getInstance(), app.get<Configuration>(CONFIGURATION).PAGES_FOLDER);
  },
});
