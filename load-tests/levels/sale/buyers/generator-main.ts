/** The process of the load generator. */
import { ignoreTypeOfServiceErrors, systemClock, systemTimers } from '@seatlog/runtime';
import { serveObject } from '../../../engine/generator/remote-object.ts';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import { Generator, type GeneratorJob, type GeneratorPorts } from './generator.ts';

/** `prepare` must be the first call. */
function createMethods(emit: GeneratorPorts['emit']) {
  let generator: Generator;
  return {
    async prepare(job: GeneratorJob): Promise<void> {
      const now = (): number => steadyNow(job.clockOrigin);
      generator = await Generator.prepare(job, { clock: systemClock, timers: systemTimers, now, emit });
    },
    offer: (...load: Parameters<Generator['offer']>) => generator.offer(...load),
    stop: () => generator.stop(),
    dismiss: () => generator.dismiss(),
    journal: () => generator.journal,
  };
}

export type GeneratorMethods = ReturnType<typeof createMethods>;

ignoreTypeOfServiceErrors();
serveObject(createMethods);
