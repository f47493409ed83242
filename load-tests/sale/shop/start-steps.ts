/**
 * Waits for the steps in which a user's own service starts. A compiler or a virtual machine that is slow uses CPU time,
 * while a process with a mistake waits for something that never comes. So a step ends early only if its processes are idle.
 */
import type { ManagedProcess } from '@seatlog/local-stack';
import { abortable } from '@seatlog/runtime';
import { readCpuTimes } from '../../run/machine/process-cpu.ts';
import type { SubjectContext } from '../../run/runner/subject.ts';
import { sum } from '../../run/statistics/sum.ts';

const MIN_IDLE_MS = 10_000;
const MAX_BUSY_MS = 120_000;
/** Of a core. Heartbeats and timers use less. */
const BUSY_SHARE = 0.05;
const SAMPLE_MS = 1000;
const SAMPLES_PER_REMINDER = 5;

export class StartSteps {
  /** The limit of a step that a running service does at once, such as the trial order. */
  readonly answerMs: number;
  readonly #idleMs: number;
  readonly #context: SubjectContext;

  constructor(context: SubjectContext, minIdleMs = MIN_IDLE_MS) {
    const settleMs = context.plan.load?.settleMs ?? 0;
    this.answerMs = Math.max(minIdleMs, settleMs / 3);
    this.#idleMs = Math.max(minIdleMs, settleMs);
    this.#context = context;
  }

  /** Says every few seconds what takes so long. Fails when the processes have been idle for `idleMs`. */
  async wait<Result>(
    what: string | (() => string),
    work: Promise<Result>,
    processes: readonly ManagedProcess[],
    idleMs = this.#idleMs,
  ): Promise<Result> {
    const late = Promise.withResolvers<never>();
    let [waitedMs, busyAtMs, usedMs] = [0, 0, 0];
    const sample = (): void => {
      const text = typeof what === 'string' ? what : what();
      const [timeOf, before] = [readCpuTimes(), usedMs];
      usedMs = sum(processes.map(({ pid }) => timeOf(pid) ?? 0));
      waitedMs += SAMPLE_MS;
      if (usedMs - before > BUSY_SHARE * SAMPLE_MS * processes.length) busyAtMs = waitedMs;
      const problem = `The test has waited ${waitedMs / 1000} s for ${text}. If that is only slow, set a longer --settle.`;
      const lastLine = processes[0]?.logTail().trimEnd().split('\n').at(-1);
      if (waitedMs - busyAtMs >= idleMs || waitedMs >= Math.max(MAX_BUSY_MS, idleMs)) late.reject(new Error(problem));
      else if (waitedMs % (SAMPLES_PER_REMINDER * SAMPLE_MS) === 0)
        this.#context.onProgress(`still waiting for ${text}${lastLine ? `; the log ends with: ${lastLine}` : ''}`);
    };
    using _sampling = setInterval(sample, SAMPLE_MS);
    return await abortable(Promise.race([work, late.promise]), this.#context.signal);
  }
}
