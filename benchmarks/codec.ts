/**
 * Compares encoding, decoding and checksums of batches with two other clients and a bare loop.
 *
 * Prints a table and a JSON line.
 */
import { decodeComparison, encodeComparison } from './codec/batches.ts';
import { checksumComparison } from './codec/checksums.ts';
import { validationComparison } from './codec/validation.ts';
import { compare, type Comparison, type ComparisonResult, formatComparison } from './runner/comparison.ts';
import { codecOutput } from './deprecated.ts';
import { printReport } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';

export interface CodecReport {
  readonly benchmark: 'codec';
  readonly node: string;
  readonly rounds: number;
  readonly results: readonly ComparisonResult[];
}

async function run(rounds: number): Promise<CodecReport> {
  const comparisons: Comparison[] = [
    await encodeComparison(1024),
    await encodeComparison(100),
    await decodeComparison(1024),
    await decodeComparison(100),
    validationComparison(),
    checksumComparison(1024),
    checksumComparison(16_384),
    checksumComparison(1_048_576),
  ];
  const results: ComparisonResult[] = [];
  for (const comparison of comparisons) results.push(await compare(comparison, rounds));
  return { benchmark: 'codec', node: process.version, rounds, results };
}

const report = await run(readArguments('codec').rounds);
printReport(report.results.map(formatComparison).join('\n'), codecOutput(report));
