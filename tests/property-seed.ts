// Gives all property tests a fixed seed. By default, fast-check takes it from the clock.
import * as fc from 'fast-check';

const text = process.env['PROPERTY_SEED'] ?? '1';
if (!/^-?\d+$/.test(text)) throw new Error(`PROPERTY_SEED is "${text}", but must be an integer`);
fc.configureGlobal({ seed: Number(text) });
