/** The process of the load generator. */
import { systemClock, systemTimers } from '@seatlog/runtime';
import { serveObject } from '../../run/generator/remote-object.ts';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import type { DriverCalls } from './driver-calls.ts';
import { Generator, type GeneratorJob, type GeneratorPorts } from './generator.ts';

/** `prepare` must come before all calls but `ping` and `setEnvironment`. */
function createMethods(emit: GeneratorPorts['emit']) {
  let generator: Generator;
  const driver = (): DriverCalls => generator.driver as DriverCalls;
  return {
    ping: () => true,
    setEnvironment: (variables: NodeJS.ProcessEnv) => void (process.env = variables),
    async prepare(job: GeneratorJob): Promise<void> {
      const now = (): number => steadyNow(job.clockOrigin);
      generator = await Generator.prepare(job, { clock: systemClock, timers: systemTimers, now, emit });
    },
    offer: (...load: Parameters<Generator['offer']>) => generator.offer(...load),
    stop: () => generator.stop(),
    dismiss: () => generator.dismiss(),
    journal: () => generator.journal,
    wrongRefusals: () => generator.refusals.violations(),
    // The others need a job with a driver.
    order: (...order: Parameters<DriverCalls['order']>) => driver().order(...order),
    status: (id: string) => driver().status(id),
    purchases: () => [...driver().purchases.sent.values()],
    forgetPurchases: () => driver().purchases.sent.clear(),
  };
}

export type GeneratorMethods = ReturnType<typeof createMethods>;

serveObject(createMethods);
