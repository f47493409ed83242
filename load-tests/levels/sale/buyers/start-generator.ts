import { programFile } from '@seatlog/local-stack';
import { RemoteObject } from '../../../engine/generator/remote-object.ts';
import type { GeneratorEvent } from './generator.ts';
import type { GeneratorMethods } from './generator-main.ts';

/**
 * Waiting buyers survive garbage collections. With the default size of the young generation, copying them pauses the
 * generator for up to 120 ms every two seconds, and the pauses would count as latency of the system.
 */
const GENERATOR_OPTIONS = ['--max-semi-space-size=4'];

export type SaleGenerator = RemoteObject<GeneratorMethods, GeneratorEvent>;

export function startGenerator(): SaleGenerator {
  return new RemoteObject(programFile('lab-buyers'), GENERATOR_OPTIONS);
}
