import { originsOnAnyLocalPort } from '@seatlog/service';
import { bootstrapService, CONFIGURATION } from '@seatlog/service/nest';
import { AppModule } from './app.module.ts';
import { type Configuration, configurationSchema } from './configuration.ts';
import { HttpAdapter } from './http-adapter.ts';

await bootstrapService('seat-projector', AppModule, configurationSchema, {
  createAdapter: () => new HttpAdapter(),
  configure: (app) => {
    const { SHOP_URL } = app.get<Configuration>(CONFIGURATION);
    app.enableCors({ origin: originsOnAnyLocalPort(SHOP_URL), methods: ['GET'] });
  },
});
