/** The measuring tools alone, for programs that must start quickly or stay small. `index.ts` loads the whole lab. */
export { type LatencyFigures, LatencyHistogram } from './engine/generator/latency-histogram.ts';
export { RemoteObject, serveObject } from './engine/generator/remote-object.ts';
export { CpuMeter, procNumber } from './engine/machine/process-cpu.ts';
export { median } from './engine/statistics/median.ts';
export { sum } from './engine/statistics/sum.ts';
