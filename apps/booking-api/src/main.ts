import type { Type } from '@nestjs/common';
import { withPublicChecks } from '@seatlog/booking/public-shop';
import { bootstrapService } from '@seatlog/service/nest';
import { AppModule } from './app.module.ts';
import { type Configuration, configurationSchema } from './configuration.ts';
import { addDocumentation } from './documentation.ts';
import { HttpAdapter } from './http/http-adapter.ts';
import { SharedPortModule } from './http/shared-port.module.ts';

async function select({ SEATLOG_LAB }: Configuration): Promise<readonly Type[]> {
  const lab = SEATLOG_LAB ? [(await import('./lab/lab.module.ts')).LabModule] : [];
  return [AppModule, SharedPortModule, ...lab];
}

await bootstrapService('booking-api', { select }, withPublicChecks('booking-api', configurationSchema), {
  createAdapter: (shutdown) => new HttpAdapter(shutdown),
  configure: addDocumentation,
});
