import type { Turns } from '@seatlog/runtime';

export class WriteSchedule {
  readonly #turns: Turns;
  #actions: (() => void)[] = [];

  constructor(turns: Turns) {
    this.#turns = turns;
  }

  /**
   * Runs the action at the end of the current event loop turn. An action that it schedules runs in the same turn, after
   * all earlier ones, because a further turn would cost a system call.
   */
  atEndOfTurn(action: () => void): void {
    if (this.#actions.push(action) === 1) this.#turns.defer(this.#run);
  }

  readonly #run = (): void => {
    try {
      for (const action of this.#actions) action();
    } finally {
      this.#actions = [];
    }
  };
}
