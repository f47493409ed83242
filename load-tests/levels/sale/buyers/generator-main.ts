/** The process of the load generator. */
import { ignoreTypeOfServiceErrors, systemClock, systemTimers } from '@seatlog/runtime';
import { serveObject } from '../../../engine/generator/remote-object.ts';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import type { DrivenBuyers } from './driven-buyers.ts';
import { Generator, type GeneratorJob, type GeneratorPorts } from './generator.ts';

/** `prepare` must be the first call. */
function createMethods(emit: GeneratorPorts['emit']) {
  let generator: Generator;
  const driven = (): DrivenBuyers => generator.driven as DrivenBuyers;
  return {
    async prepare(job: GeneratorJob): Promise<void> {
      const now = (): number => steadyNow(job.clockOrigin);
      generator = await Generator.prepare(job, { clock: systemClock, timers: systemTimers, now, emit });
    },
    offer: (...load: Parameters<Generator['offer']>) => generator.offer(...load),
    stop: () => generator.stop(),
    dismiss: () => generator.dismiss(),
    journal: () => generator.journal,
    // The others need a job with a driver.
    tryOrder: (...order: Parameters<DrivenBuyers['tryOrder']>) => driven().tryOrder(...order),
    progress: () => driven().progress(),
    forgetWarmUp: () => driven().forgetWarmUp(),
    decisions: () => driven().decisions(),
    lastStatuses: () => driven().lastStatuses(),
  };
}

export type GeneratorMethods = ReturnType<typeof createMethods>;

ignoreTypeOfServiceErrors();
serveObject(createMethods);
