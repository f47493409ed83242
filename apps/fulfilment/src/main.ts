import { withPublicChecks } from '@seatlog/booking/public-shop';
import { bootstrapService } from '@seatlog/service/nest';
import { AppModule } from './app.module.ts';
import { configurationSchema } from './configuration.ts';

await bootstrapService('fulfilment', AppModule, withPublicChecks('fulfilment', configurationSchema));
