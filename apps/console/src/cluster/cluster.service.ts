import {
  type BeforeApplicationShutdown,
  Inject,
  Injectable,
  NotFoundException,
  type OnApplicationBootstrap,
  ServiceUnavailableException,
} from '@nestjs/common';
import { type Admin, createClient, type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { BackgroundLoop, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { BrokerEvent, PartitionName, PartitionSummary } from '@seatlog/view-contracts';
import { EventSourceParserStream } from 'eventsource-parser/stream';
import type { Configuration } from '../configuration.ts';
import { StageService } from '../stage/stage.service.ts';
import { StreamService } from '../stream/stream.service.ts';
import { ClusterState } from './cluster-state.ts';
import { ProtocolPoller } from './protocol-poller.ts';

/** Short, because a paused broker must not freeze the pages. */
const REQUEST_TIMEOUT_MS = 3000;
const RECONNECT_MS = 500;
const STAGE_POLL_MS = 1000;
const WATCHED_MS = 10_000;

/** Follows the cluster: through the event streams of Seatlog's brokers, or else through Kafka's protocol. */
@Injectable()
export class ClusterService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly state = new ClusterState();
  readonly admin: Admin;
  readonly #client: KafkaClient;
  readonly #poller: ProtocolPoller | null;
  readonly #httpUrls = new Map<number, string>();
  readonly #loop = new BackgroundLoop();
  #stageReads = 0;
  #watchedAt = -Infinity;

  constructor(
    @Inject(CONFIGURATION) private readonly configuration: Configuration,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly stage: StageService,
    stream: StreamService,
  ) {
    this.#client = createConsoleClient(configuration.BROKERS, REQUEST_TIMEOUT_MS);
    this.admin = this.#client.admin();
    this.#poller = configuration.BROKER_HTTP_URLS === undefined ? new ProtocolPoller(this.admin, this.state) : null;
    stream.poll('cluster', 250, async () => (await this.current()).clusterView(Date.now()));
    stream.poll('partition', 50, async (name) =>
      this.state.partitionView(await this.partition(parseName(name)), Date.now()),
    );
    stream.poll('timeline', 100, (name) => this.state.timeline.of(parseName(name)));
    stage.onAction((action) => {
      if (!action.name.startsWith('broker-')) return;
      this.state.timeline.add(null, action.at, { type: 'action', ...action });
      void this.#readStage();
    });
  }

  get hasBrokerHttp(): boolean {
    return this.#poller === null;
  }

  onApplicationBootstrap(): void {
    const onError = (error: unknown): void => this.logger.warn({ error }, 'cannot follow the cluster');
    // A round lasts as long as its connection, and the cluster page shows a broker that has none.
    for (const url of this.configuration.BROKER_HTTP_URLS ?? [])
      this.#loop.start({
        name: 'broker states',
        run: () => this.#follow(url),
        pauseMs: RECONNECT_MS,
        stallMs: Infinity,
        onError,
      });
    if (this.configuration.STAGE_URL !== undefined)
      this.#loop.start({
        name: 'stage',
        run: () => this.#readStage().then(() => (this.#isWatched ? undefined : 'idle')),
        pauseMs: STAGE_POLL_MS,
        onError,
      });
  }

  beforeApplicationShutdown(): Promise<void> {
    void this.#loop.stop();
    return this.#client.close();
  }

  httpUrlOf(brokerId: number): string | undefined {
    return this.#httpUrls.get(brokerId);
  }

  /** Returns the state, after a poll if the brokers do not report by themselves. */
  async current(detailed?: PartitionName): Promise<ClusterState> {
    if (!this.#isWatched) this.#loop.wake();
    this.#watchedAt = performance.now();
    await this.#poller?.refresh(detailed);
    if (this.state.brokers.ids.length > 0) return this.state;
    throw new ServiceUnavailableException('No broker has responded yet. Check BROKERS and BROKER_HTTP_URLS.');
  }

  async partition(name: PartitionName): Promise<PartitionSummary> {
    const summary = (await this.current(name)).summary(name);
    if (summary === null)
      throw new NotFoundException(`The cluster has no partition ${name.partition} of ${name.topic}.`);
    return summary;
  }

  async partitionsOf(topic: string): Promise<readonly PartitionSummary[]> {
    const partitions = (await this.current()).summaries().filter((summary) => summary.topic === topic);
    if (partitions.length === 0) throw new NotFoundException(`The cluster has no topic ${topic}.`);
    return partitions;
  }

  get #isWatched(): boolean {
    return performance.now() - this.#watchedAt < WATCHED_MS;
  }

  /** The capabilities report why a stage does not respond. */
  async #readStage(): Promise<void> {
    const read = ++this.#stageReads;
    const processes = await this.stage.processes().catch(() => []);
    if (read === this.#stageReads) this.state.brokers.processes = processes;
  }

  /** Reads the events of a broker until the connection is lost. */
  async #follow(url: string): Promise<void> {
    let brokerId = -1;
    try {
      // A signal per request, because each `fetch` adds a listener.
      const { ok, status, body } = await fetch(new URL('/events', url), {
        signal: AbortSignal.any([this.#loop.signal]),
      });
      if (!ok || body === null) throw new Error(`the broker responded with ${status}`);
      for await (const { data } of body
        .pipeThrough(new TextDecoderStream())
        .pipeThrough(new EventSourceParserStream())) {
        const event = JSON.parse(data) as BrokerEvent;
        if (event.type === 'snapshot') {
          brokerId = event.node.nodeId;
          this.#httpUrls.set(brokerId, url);
        }
        this.state.apply(brokerId, event, Date.now());
      }
    } catch (error) {
      this.logger[brokerId === -1 || this.#loop.signal.aborted ? 'debug' : 'info'](
        { error, url },
        'cannot read the events of a broker',
      );
    }
    this.state.brokers.lost(brokerId);
  }
}

export function createConsoleClient(brokers: string, requestTimeoutMs: number): KafkaClient {
  return createClient({
    brokers,
    requestTimeoutMs,
    connectTimeoutMs: requestTimeoutMs,
    clientId: 'console',
    // The pages show which brokers are down.
    onWarning: () => {},
    allowAutoTopicCreation: false,
    ...securityFromEnvironment(),
  });
}

function parseName(argument: string): PartitionName {
  const [topic = '', partition] = argument.split('/');
  return { topic, partition: Number(partition) };
}
