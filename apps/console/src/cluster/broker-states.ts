import type { BrokerStatus, BrokerView, ClusterView, NodeReport, StageProcess } from '@seatlog/view-contracts';

/** Brokers report twice a second. */
const SILENCE_MS = 2000;

interface KnownBroker {
  readonly address: string;
  /** Null if the broker is known only through Kafka's protocol. */
  readonly node: NodeReport | null;
  readonly seenAt: number;
  isConnected: boolean;
}

/** Which brokers respond, according to their own reports and to the stage. Pure. */
export class BrokerStates {
  /** Empty without a stage. */
  processes: readonly StageProcess[] = [];
  readonly #brokers = new Map<number, KnownBroker>();

  get ids(): readonly number[] {
    return [...this.#brokers.keys()];
  }

  get serveRecords(): boolean {
    return this.#brokers.values().some(({ node }) => node?.servesRecords);
  }

  seen(brokerId: number, address: string, node: NodeReport | null, now: number): void {
    this.#brokers.set(brokerId, { address, node, seenAt: now, isConnected: true });
  }

  lost(brokerId: number): void {
    const broker = this.#brokers.get(brokerId);
    if (broker !== undefined) broker.isConnected = false;
  }

  addressOf(brokerId: number): string {
    return this.#brokers.get(brokerId)?.address ?? '';
  }

  processOf(brokerId: number): StageProcess | undefined {
    return this.processes.find(({ name }) => name === `broker-${brokerId}`);
  }

  responds(brokerId: number, now: number): boolean {
    return this.#outage(brokerId, now) === null;
  }

  /** Returns the report of a broker that responds. */
  nodeOf(brokerId: number, now: number): NodeReport | null {
    return this.responds(brokerId, now) ? (this.#brokers.get(brokerId)?.node ?? null) : null;
  }

  view(brokerId: number, now: number): BrokerView {
    const broker = this.#brokers.get(brokerId);
    const outage = this.#outage(brokerId, now);
    if (outage !== null) return { brokerId, status: outage, lastSeenAt: broker?.seenAt ?? null };
    return { brokerId, status: broker?.node?.state ?? 'serving', lastSeenAt: null };
  }

  controller(now: number): ClusterView['controller'] {
    if (this.#brokers.values().every(({ node }) => node === null)) return 'unknown';
    const nodes = this.ids.flatMap((id) => this.nodeOf(id, now) ?? []).filter((node) => node.controllerId !== null);
    const id = nodes.sort((a, b) => b.controllerEpoch - a.controllerEpoch)[0]?.controllerId ?? null;
    // A controller that is not a broker sends no reports.
    return id === null || (this.#brokers.has(id) && !this.responds(id, now)) ? 'none' : id;
  }

  #outage(brokerId: number, now: number): BrokerStatus | null {
    const broker = this.#brokers.get(brokerId);
    const process = this.processOf(brokerId)?.state;
    if (process === 'paused' || process === 'down') return process;
    // A killed process is also `stopping` for a moment. A broker that shuts down reports that itself.
    if (!broker?.isConnected && process === 'stopping') return 'down';
    if (!broker?.isConnected) return process === 'running' ? 'silent' : (process ?? 'down');
    return broker.node !== null && now - broker.seenAt > SILENCE_MS ? 'silent' : null;
  }
}
