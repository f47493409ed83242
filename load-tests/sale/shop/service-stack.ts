/** Starts a user's own service for one sale: the servers of the shop, and then the commands of the study. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { CommandProcess, freePort, type ManagedProcess, type ProcessExit, until } from '@seatlog/local-stack';
import { type Servers, startServers } from '@seatlog/ticketing-stack';
import { type Service, SET_UP } from '../../run/plan/load-plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import { SetUpError, type SubjectContext } from '../../run/runner/subject.ts';
import { serviceProcesses } from '../faults/sale-faults.ts';
import { connectTo } from './order-log.ts';
import { serverOptions } from './sale-stack.ts';
import type { StartSteps } from './start-steps.ts';

const LOG_LINES = 15;

function lastLines(process: ManagedProcess): string {
  const lines = process.logTail().trimEnd().split('\n').slice(-LOG_LINES).join('\n  ');
  return lines === '' ? `${process.name} has logged nothing.` : `The last lines of ${process.name}:\n  ${lines}`;
}

const exitText = ({ code, signal }: ProcessExit): string => signal ?? `code ${code}`;

export class ServiceStack implements AsyncDisposable {
  readonly url: string;
  /** The servers, and the processes of the service that have started. */
  readonly processes: Map<string, ManagedProcess>;
  readonly cluster: Servers['cluster'];
  readonly endpoints: Servers['endpoints'];
  readonly #context: SubjectContext;
  readonly #settings: Settings;
  readonly #service: Service;
  readonly #servers: Servers;
  readonly #own: CommandProcess[] = [];
  readonly #crash = Promise.withResolvers<never>();
  /** Rejects when a process of the service exits. */
  readonly crash = this.#crash.promise;
  readonly #stopping = new AbortController();

  static async open(context: SubjectContext, settings: Settings, service: Service): Promise<ServiceStack> {
    const port = await freePort();
    const options = serverOptions(context, settings);
    const brokerProperties = {
      ...options.brokerProperties,
      // Plain clients often leave their topics to the defaults of the broker.
      'auto.create.topics.enable': 'true',
      'num.partitions': String(settings.partitions),
      'min.insync.replicas': String(settings['min-isr']),
    };
    // The other steps of the shop's start do nothing here.
    const onProgress: typeof options.onProgress = (progress) =>
      /^(migrations|topics|seed)$/.test(progress.step) || options.onProgress?.(progress);
    const servers = await startServers({ ...options, brokerProperties, onProgress });
    return new ServiceStack(context, settings, service, servers, port);
  }

  constructor(context: SubjectContext, settings: Settings, service: Service, servers: Servers, port: number) {
    // A service that listens on `localhost` may have only one of its two addresses.
    this.url = `http://localhost:${port}`;
    this.processes = new Map(servers.processes);
    this.cluster = servers.cluster;
    this.endpoints = servers.endpoints;
    this.#context = context;
    this.#settings = settings;
    this.#service = service;
    this.#servers = servers;
    this.#crash.promise.catch(() => undefined);
  }

  /** That of the shell, with the servers of the test. Variables such as `PGHOST` would name another database. */
  get environment(): NodeJS.ProcessEnv {
    const { brokers, databaseUrl, redisUrl } = this.endpoints;
    return {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^PG[A-Z]/.test(name))),
      BROKERS: brokers,
      // Some libraries, such as SQLAlchemy, take only the long scheme.
      DATABASE_URL: databaseUrl.replace(/^postgres:/, 'postgresql:'),
      REDIS_URL: redisUrl,
    };
  }

  /** Runs the set-up, starts the processes, and resolves when the API accepts connections. */
  async start(steps: StartSteps): Promise<void> {
    if (SET_UP in this.#service.commands) {
      const setUp = await this.#run(SET_UP, SET_UP);
      const exit = await steps.wait(`${SET_UP} to exit`, setUp.exited, [setUp]);
      if (exit.code !== 0) throw new SetUpError(`${SET_UP} exited with ${exitText(exit)}.\n${lastLines(setUp)}`);
    }
    await this.#createTopic();
    for (const [name, command] of serviceProcesses(this.#settings)) {
      const process = await this.#run(name, command);
      this.processes.set(name, process);
      void process.exited.then((exit) => {
        const hint = exit.code === 0 ? ' Its command must keep running in the foreground.' : '';
        this.#crash.reject(new SetUpError(`${name} exited with ${exitText(exit)}.${hint}\n${lastLines(process)}`));
      });
    }
    const port = Number(new URL(this.url).port);
    const accepts = async (): Promise<boolean> => {
      const socket = connect(port, 'localhost');
      await once(socket, 'connect').finally(() => socket.destroy());
      return true;
    };
    const { signal } = this.#stopping;
    const open = until('the port is open', accepts, { intervalMs: 100, timeoutMs: Infinity, signal });
    await steps.wait(`api to listen on the port in its variable PORT, ${port}`, open, this.running('api'));
  }

  /** Returns the processes of one command. */
  running(command: string): ManagedProcess[] {
    return serviceProcesses(this.#settings).flatMap(
      ([name, own]) => (own === command && this.processes.get(name)) || [],
    );
  }

  /** Of the commands that are running. One worker stands for all. */
  logs(): string[] {
    return this.#own.filter(({ name, isRunning }) => isRunning && name in this.#service.commands).map(lastLines);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#own.map((process) => process.stop()));
    await this.#servers[Symbol.asyncDispose]();
  }

  async #run(name: string, command: string): Promise<CommandProcess> {
    const commandLine = this.#service.commands[command] ?? '';
    const environment = {
      ...this.environment,
      // Some frameworks listen in every process, so each gets a port of its own.
      PORT: name === 'api' ? new URL(this.url).port : String(await freePort()),
      ACKS: this.#settings.acks,
      PARTITIONS: String(this.#settings.partitions),
      WORK_PER_SEAT_MS: String(this.#settings['work-per-seat']),
    };
    const { dataDirectory, onProgress } = this.#context;
    this.#stopping.signal.throwIfAborted();
    onProgress(`starting ${name}: ${commandLine}`);
    const workingDirectory = this.#service.folder;
    const child = new CommandProcess({ name, commandLine, environment, dataDirectory, workingDirectory });
    this.#own.push(child);
    return child.start();
  }

  /** Consumers on librdkafka create no topic, and the workers must join before the first order. */
  async #createTopic(): Promise<void> {
    const name = this.#context.plan.load?.topic;
    if (name === undefined) return;
    await using client = connectTo(this.endpoints.brokers);
    await client.admin().createTopics([{ name, partitions: this.#settings.partitions }], { ifNotExists: true });
  }
}
