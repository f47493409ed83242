import type { Turns } from '@seatlog/runtime';

export class WriteSchedule {
  readonly #turns: Turns;
  #actions = new Set<() => void>();
  #isScheduled = false;

  constructor(turns: Turns) {
    this.#turns = turns;
  }

  /** Runs the action at the end of the current event loop turn, and only once if it is scheduled repeatedly. */
  atEndOfTurn(action: () => void): void {
    this.#actions.add(action);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#turns.defer(() => this.#run());
  }

  #run(): void {
    const actions = this.#actions;
    this.#actions = new Set();
    this.#isScheduled = false;
    for (const action of actions) action();
  }
}
