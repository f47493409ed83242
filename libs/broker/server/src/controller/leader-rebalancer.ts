/**
 * Runs preferred leader elections while this node is the active controller, every
 * `leader.imbalance.check.interval.seconds` if `auto.leader.rebalance.enable` is set. Many elections are split into
 * several metadata changes.
 */
import { maybeBalancePartitionLeaders, type ConfigSchema } from '@seatlog/metadata-quorum';
import type { Cancel, Timers } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { Logger } from '../logger.ts';
import type { ControllerTerm } from '../raft/metadata-quorum.ts';

/** Maximum number of elections in one metadata change. */
const MAX_ELECTIONS = 1000;

export interface LeaderRebalancerOptions {
  readonly config: BrokerConfig;
  readonly schema: ConfigSchema;
  readonly timers: Timers;
  readonly log: Logger;
}

export class LeaderRebalancer {
  readonly #options: LeaderRebalancerOptions;
  #term: ControllerTerm | null = null;
  #cancel: Cancel | null = null;

  constructor(options: LeaderRebalancerOptions) {
    this.#options = options;
  }

  begin(term: ControllerTerm): void {
    if (!this.#options.config.values['auto.leader.rebalance.enable']) return;
    this.#term = term;
    this.#schedule(this.#intervalMs);
  }

  end(): void {
    this.#term = null;
    this.#cancel?.();
    this.#cancel = null;
  }

  get #intervalMs(): number {
    return this.#options.config.values['leader.imbalance.check.interval.seconds'] * 1000;
  }

  #schedule(delayMs: number): void {
    this.#cancel = this.#options.timers.schedule(delayMs, () => this.#balance());
  }

  #balance(): void {
    const term = this.#term;
    if (term === null) return;
    const { config, schema, log } = this.#options;
    const limits = {
      imbalancePercentage: config.values['leader.imbalance.per.broker.percentage'],
      maxElections: MAX_ELECTIONS,
    };
    term.change(
      (image) => maybeBalancePartitionLeaders(image, limits, schema),
      (outcome) => {
        if (this.#term !== term) return;
        const { elected, hasMore } = outcome.type === 'committed' ? outcome.response : { elected: 0, hasMore: false };
        if (elected > 0) log.info('Elected preferred leaders', { elected });
        this.#schedule(hasMore ? 0 : this.#intervalMs);
      },
    );
  }
}
