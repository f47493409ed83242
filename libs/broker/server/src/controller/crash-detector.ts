/**
 * Watches the nodes whose failure this node must notice at once. Every node watches the voters, because one of them
 * is its leader. A voter also watches the brokers, even while it is not the active controller. It can only see a crash
 * on connections that it had before, and the crash of the controller is the one that makes it the next.
 */
import type { BrokerRegistration } from '@seatlog/metadata-quorum';
import type { Cancel, Clock, Network, Timers } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import { interBrokerListener } from '../config/security-protocol.ts';
import type { ListenerAddress } from '../network/listener-probe.ts';
import type { ListenerWatch, OtherNodes } from '../network/listener-watch.ts';
import { ProcessWatch } from '../network/process-watch.ts';
import type { MetadataQuorum } from '../raft/metadata-quorum.ts';

/** The epoch of a voter that is not watched as a broker. */
const NO_BROKER_EPOCH = -1;

export interface CrashDetectorOptions {
  readonly quorum: MetadataQuorum;
  readonly config: BrokerConfig;
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
}

export class CrashDetector implements OtherNodes {
  readonly #options: CrashDetectorOptions;
  readonly #watches = new Map<number, { readonly brokerEpoch: number; readonly watch: ProcessWatch }>();
  readonly #listeners = new Set<(nodeId: number) => void>();
  #unsubscribe: (() => void) | null = null;

  constructor(options: CrashDetectorOptions) {
    this.#options = options;
  }

  start(): void {
    this.#unsubscribe = this.#options.quorum.subscribe((image, previous) => {
      if (image.brokers !== previous.brokers) this.#updateWatches();
    });
    this.#updateWatches();
  }

  stop(): void {
    this.#unsubscribe?.();
    for (const { watch } of this.#watches.values()) watch.stop();
    this.#watches.clear();
  }

  /** Calls `listener` when a node has failed, and again after each check that confirms it. */
  onFailure(listener: (nodeId: number) => void): void {
    this.#listeners.add(listener);
  }

  watchOf(brokerId: number, brokerEpoch: number): ProcessWatch | undefined {
    const watched = this.#watches.get(brokerId);
    return watched?.brokerEpoch === brokerEpoch ? watched.watch : undefined;
  }

  get areAllDisconnected(): boolean {
    const peers = this.#peers;
    return peers.length > 1 && !peers.some(({ isConnected }) => isConnected);
  }

  /** This node counts as one of the majority. */
  reachMajority(done: (isReached: boolean) => void): Cancel {
    const peers = this.#peers;
    let missing = Math.floor((peers.length + 1) / 2);
    let pending = peers.length;
    if (missing === 0) return this.#options.timers.schedule(0, () => done(true));
    const cancelAll = (): void => {
      for (const cancel of pings) cancel();
    };
    const pings = peers.map((peer) =>
      peer.ping((hasResponded) => {
        pending -= 1;
        if (hasResponded) missing -= 1;
        if (missing > 0 && missing <= pending) return;
        cancelAll();
        done(missing === 0);
      }),
    );
    return cancelAll;
  }

  /** The watched nodes that are expected to respond. A fenced broker may have been gone for long. */
  get #peers(): readonly ListenerWatch[] {
    const { image, voters } = this.#options.quorum;
    return [...this.#watches]
      .filter(([nodeId]) => voters.some(({ id }) => id === nodeId) || image.brokers.get(nodeId)?.fenced === false)
      .map(([, { watch }]) => watch.listeners)
      .filter(({ hasReached }) => hasReached);
  }

  /** Each registration gets a new watch, so that the end of one process never counts against the next. */
  #updateWatches(): void {
    const { quorum, config } = this.#options;
    const voterIds = quorum.voters.map(({ id }) => id);
    const brokers = voterIds.includes(quorum.nodeId) ? quorum.image.brokers : new Map<number, BrokerRegistration>();
    const nodeIds = new Set([...voterIds, ...brokers.keys()].filter((id) => id !== quorum.nodeId));
    const epochOf = (nodeId: number): number => brokers.get(nodeId)?.epoch ?? NO_BROKER_EPOCH;
    for (const [nodeId, { brokerEpoch, watch }] of this.#watches) {
      if (nodeIds.has(nodeId) && brokerEpoch === epochOf(nodeId)) continue;
      watch.stop();
      this.#watches.delete(nodeId);
    }
    for (const nodeId of nodeIds.difference(this.#watches)) {
      const watch = new ProcessWatch({
        ...this.#options,
        addresses: [...quorum.voters.filter(({ id }) => id === nodeId), ...this.#brokerAddress(brokers.get(nodeId))],
        otherNodes: this,
        evidenceMs: config.values['broker.session.timeout.ms'],
        onFailure: () => {
          for (const listener of this.#listeners) listener(nodeId);
        },
      });
      this.#watches.set(nodeId, { brokerEpoch: epochOf(nodeId), watch });
    }
  }

  /**
   * Returns the listener between the brokers, because one for clients, such as `localhost:9092`, may lead to another
   * process from here. A node that is only a controller need not know its name, so brokers register it first.
   */
  #brokerAddress(broker: BrokerRegistration | undefined): readonly ListenerAddress[] {
    const name = interBrokerListener(this.#options.config.values);
    const endpoint = broker?.endpoints.find((candidate) => candidate.name === name) ?? broker?.endpoints[0];
    return endpoint === undefined ? [] : [endpoint];
  }
}
