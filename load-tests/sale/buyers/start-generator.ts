import { programFile } from '@seatlog/local-stack';
import { RemoteObject } from '../../run/generator/remote-object.ts';
import type { GeneratorEvent } from './generator.ts';
import type { GeneratorMethods } from './generator-main.ts';

/**
 * Waiting buyers survive garbage collections. With the default size of the young generation, copying them pauses the
 * generator for up to 120 ms every two seconds, and the pauses would count as latency of the system.
 */
const YOUNG_GENERATION_MIB = 4;
/** In a spike, so many sockets would outlive a small young generation that the generator could not send every buyer. */
const SPIKE_YOUNG_GENERATION_MIB = 16;

export type SaleGenerator = RemoteObject<GeneratorMethods, GeneratorEvent>;

const explainDriverExit = (how: string): string =>
  `The process of the driver has ended (${how}). Look for an error that the driver does not catch, such as that of a promise without await.`;

export function startGenerator(isSpike = false, hasDriver = false): SaleGenerator {
  const mebibytes = isSpike ? SPIKE_YOUNG_GENERATION_MIB : YOUNG_GENERATION_MIB;
  return new RemoteObject(
    programFile('lab-buyers'),
    [`--max-semi-space-size=${mebibytes}`],
    hasDriver ? explainDriverExit : undefined,
  );
}
