import type { Type } from '@nestjs/common';
import { withPublicChecks } from '@seatlog/booking/public-shop';
import { bootstrapService } from '@seatlog/service/nest';
import { AppModule } from './app.module.ts';
import { type Configuration, configurationSchema } from './configuration.ts';
import { addDocumentation } from './documentation.ts';
import { HttpAdapter } from './http/http-adapter.ts';

async function select({ SEATLOG_LAB }: Configuration): Promise<readonly Type[]> {
  return SEATLOG_LAB ? [AppModule, (await import('./lab/lab.module.ts')).LabModule] : [AppModule];
}

await bootstrapService('booking-api', { select }, withPublicChecks('booking-api', configurationSchema), {
  createAdapter: (shutdown) => new HttpAdapter(shutdown),
  configure: addDocumentation,
});
