/** The measuring tools alone, for programs that must start quickly or stay small. `index.ts` loads the whole lab. */
export { type LatencyFigures, LatencyHistogram } from './run/generator/latency-histogram.ts';
export { RemoteObject, serveObject } from './run/generator/remote-object.ts';
export { CpuMeter, procNumber } from './run/machine/process-cpu.ts';
export { median } from './run/statistics/median.ts';
export { sum } from './run/statistics/sum.ts';
