import type { Type } from '@nestjs/common';
import { bootstrapService } from '@seatlog/service/nest';
import { AppModule } from './app.module.ts';
import { type Configuration, configurationSchema } from './configuration.ts';

async function select({ SIMULATED_FILE }: Configuration): Promise<readonly Type[]> {
  return SIMULATED_FILE ? [AppModule, (await import('./lab/lab.module.ts')).LabModule] : [AppModule];
}

await bootstrapService('reservation-worker', { select }, configurationSchema);
