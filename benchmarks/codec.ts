/**
 * Compares encoding, decoding and checksums of batches with two other clients and a bare loop.
 *
 * Prints a table and a JSON line.
 */
import { decodeComparison, encodeComparison } from './codec/batches.ts';
import { checksumComparison } from './codec/checksums.ts';
import { validationComparison } from './codec/validation.ts';
import { compare, formatComparison } from './runner/comparison.ts';
import { printReport } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';

const { rounds } = readArguments('codec');
const comparisons = [
  encodeComparison(1024),
  encodeComparison(100),
  decodeComparison(1024),
  decodeComparison(100),
  validationComparison(),
  checksumComparison(1024),
  checksumComparison(16_384),
  checksumComparison(1_048_576),
];
const results = await Array.fromAsync(comparisons, (comparison) => compare(comparison, rounds));
const report = { benchmark: 'codec', node: process.version, rounds, results };
printReport(results.map(formatComparison).join('\n'), report);
