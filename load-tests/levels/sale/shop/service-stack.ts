/** Starts a user's own service for one sale: the servers of the shop, and then the commands of the study. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { createClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { CommandProcess, freePort, type ManagedProcess, type ProcessExit, until } from '@seatlog/local-stack';
import { abortable } from '@seatlog/runtime';
import { type Servers, startServers } from '@seatlog/ticketing-stack';
import { type Service, SET_UP } from '../../../engine/plan/load-plan.ts';
import type { Settings } from '../../../engine/plan/settings.ts';
import { SetUpError, type SubjectContext } from '../../../engine/runner/subject.ts';
import { serviceProcesses } from '../faults/sale-faults.ts';
import { serverOptions } from './sale-stack.ts';

/** For each step of a start. A compiler or a virtual machine can be that slow on a busy machine. */
const MIN_START_LIMIT_MS = 120_000;
const REMINDER_MS = 10_000;
const LOG_LINES = 15;

export const startLimitMs = ({ plan }: SubjectContext): number =>
  Math.max(MIN_START_LIMIT_MS, plan.load?.settleMs ?? 0);

/** Says every few seconds what takes so long, and fails after the limit of a start. */
export async function startStep<Result>(
  context: SubjectContext,
  what: string,
  work: Promise<Result>,
  limitMs = startLimitMs(context),
): Promise<Result> {
  const late = Promise.withResolvers<never>();
  const problem = `The test has waited ${limitMs / 1000} s for ${what}. If that is only slow, set a longer --settle.`;
  using _deadline = setTimeout(() => late.reject(new Error(problem)), limitMs);
  using _reminder = setInterval(() => context.onProgress(`still waiting for ${what}`), REMINDER_MS);
  return await abortable(Promise.race([work, late.promise]), context.signal);
}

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
  readonly #stopping = new AbortController();
  #removeCreated = (): Promise<void> => Promise.resolve();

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
    const servers = await startServers({ ...options, brokerProperties });
    return new ServiceStack(context, settings, service, servers, port);
  }

  private constructor(context: SubjectContext, settings: Settings, service: Service, servers: Servers, port: number) {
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

  /** Rejects when a process of the service exits. */
  get crash(): Promise<never> {
    return this.#crash.promise;
  }

  /** Runs the set-up, starts the processes, and resolves when the API accepts connections. */
  async start(): Promise<void> {
    if (this.cluster === null) await this.#noteExisting();
    if (SET_UP in this.#service.commands) {
      const setUp = await this.#run(SET_UP, SET_UP);
      const exit = await startStep(this.#context, `${SET_UP} to exit`, setUp.exited);
      if (exit.code !== 0) throw new SetUpError(`${SET_UP} exited with ${exitText(exit)}.\n${lastLines(setUp)}`);
    }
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
    const open = until('the port is open', accepts, {
      intervalMs: 100,
      timeoutMs: Infinity,
      signal: this.#stopping.signal,
    });
    await startStep(
      this.#context,
      `api to listen on the port in its variable PORT, ${port}`,
      Promise.race([open, this.crash]),
    );
  }

  /** Of the commands that are running. One worker stands for all. */
  logs(): string[] {
    return this.#own.filter(({ name, isRunning }) => isRunning && name in this.#service.commands).map(lastLines);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#own.map((process) => process.stop()));
    await this.#removeCreated();
    await this.#servers[Symbol.asyncDispose]();
  }

  async #run(name: string, command: string): Promise<CommandProcess> {
    const { brokers, databaseUrl, redisUrl } = this.endpoints;
    const commandLine = this.#service.commands[command] ?? '';
    const environment = {
      ...process.env,
      BROKERS: brokers,
      DATABASE_URL: databaseUrl,
      REDIS_URL: redisUrl,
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

  /** The next test needs a new topic, also on external brokers. So a test deletes what it has created, and only that. */
  async #noteExisting(): Promise<void> {
    const { topic, group } = this.#context.plan.load ?? {};
    if (topic === undefined) return;
    const connectClient = () =>
      createClient({ brokers: this.endpoints.brokers, clientId: 'seatlog-lab', ...securityFromEnvironment() });
    await using client = connectClient();
    if ((await client.admin().listTopics()).some(({ name }) => name === topic)) return;
    const isNewGroup = (await client.admin().listGroups()).every(({ groupId }) => groupId !== group);
    this.#removeCreated = async () => {
      await using later = connectClient();
      // A failed set-up has created neither.
      if (group !== undefined && isNewGroup)
        await later
          .admin()
          .deleteGroups([group])
          .catch(() => undefined);
      await later
        .admin()
        .deleteTopics([topic])
        .catch(() => undefined);
    };
  }
}
