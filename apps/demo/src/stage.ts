/** The stage: a control port through which the console controls the demo, or the containers of Compose. */
import { globSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StackOptions } from '@seatlog/ticketing-stack';
import { type StageAction, type StageProcess, type StageRequest, stageRequestSchema } from '@seatlog/view-contracts';
import {
  controlActionSchema,
  type ControlMark,
  ghostBuyersSchema,
  saleSettingsSchema,
  type GhostBuyers as Settings,
} from '@seatlog/contracts';
import { addLabRoutes, ControlError, ControlServer } from '@seatlog/load-tests/server';
import type { ControlRoom } from './control-room/control-room.ts';
import type { GhostBuyers } from './ghosts/ghost-buyers.ts';
import { LastErrors } from './logs/last-errors.ts';
import { askToRun, type StagedProcess } from './staged-process.ts';

export interface StagedSystem {
  readonly dataDirectory: string;
  /** Can grow, when workers are added. */
  readonly processes: readonly StagedProcess[];
  readonly controlRoom?: ControlRoom;
  readonly ghostBuyers: Pick<GhostBuyers, 'settings' | 'eventId' | 'configure' | 'moveTo' | 'sendCrowd'>;
}

export interface StageOptions {
  /** Default: a free port on loopback, and a random key. */
  readonly host?: string;
  readonly port?: number;
  readonly key?: string;
  /** Whether the stage may start runs of the lab. It shows their reports in any case. Default true. */
  readonly runsLab?: boolean;
}

const NO_LAB_RUNS =
  'The lab starts servers of its own, so it needs `npm start` instead of Compose. The control room experiments on this shop.';

const MARKS: Partial<Record<StageRequest['action'], readonly [ControlMark['type'], string]>> = {
  start: ['setting', 'Started'],
  resume: ['setting', 'Resumed'],
  pause: ['hold', 'Paused'],
  stop: ['hold', 'Stopped'],
  kill: ['kill', 'Killed'],
  'kill-and-return': ['kill', 'Killed and restarted'],
};

interface OfEvent {
  readonly Querystring: { readonly eventId?: string };
}

export class Stage implements AsyncDisposable {
  readonly #server: ControlServer;
  #attached: StagedSystem | null = null;
  #errors: LastErrors | null = null;
  #suspendedGhostBuyers: Settings | null = null;
  /** Those that the lab has stopped. The others were off before, and stay off. */
  #suspendedProcesses: readonly StagedProcess[] = [];

  private constructor({ key, runsLab = true }: StageOptions) {
    this.#server = new ControlServer(key);
    const { routes } = this.#server;
    routes.addHook<{ Querystring: { dryRun?: string } }>('preHandler', async ({ method, routeOptions, query }) => {
      const startsRun = method === 'POST' && routeOptions.url === '/lab/runs' && query.dryRun !== 'true';
      if (startsRun && !runsLab) throw new ControlError(409, NO_LAB_RUNS);
    });
    addLabRoutes(routes, { suspend: () => this.#suspend(), resume: () => this.#resume() });
    routes.get<OfEvent>('/ghosts', ({ query }) => {
      const { settings, eventId } = this.#system.ghostBuyers;
      return (query.eventId ?? eventId) === eventId ? settings : { ...settings, perMinute: 0 };
    });
    routes.put<OfEvent>('/ghosts', async ({ body, query }) => {
      const settings = ghostBuyersSchema.parse(body);
      (await this.#ghostBuyersAt(query.eventId)).configure(settings);
      return this.#system.ghostBuyers.settings;
    });
    routes.put<OfEvent>('/crowd', async ({ query }) => (await this.#ghostBuyersAt(query.eventId)).sendCrowd());
    routes.get('/control', () => this.#controlRoom.read());
    routes.get('/control/facts', () => this.#system.controlRoom?.readFacts() ?? { losses: [] });
    routes.patch('/control/settings', ({ body }) => {
      this.#requireRunning();
      return this.#controlRoom.change(saleSettingsSchema.parse(body));
    });
    routes.post('/control/actions', async ({ body }) => {
      this.#requireRunning();
      await this.#controlRoom.act(controlActionSchema.parse(body));
      return {};
    });
    routes.get('/processes', () =>
      this.#processes
        .filter((process) => this.#system.controlRoom?.hasRemoved(process) !== true)
        .map((process) => ({
          ...this.#statusOf(process),
          ...(this.#suspendedGhostBuyers !== null && { isSuspended: true }),
          lastError: this.#errors?.of(process.status.name),
        })),
    );
    routes.post<{ Params: { name: string } }>('/processes/:name', ({ params, body }) =>
      this.#act(params.name, stageRequestSchema.parse(body)),
    );
  }

  static async open(options: StageOptions = {}): Promise<Stage> {
    const stage = new Stage(options);
    await stage.#server.listen(options.port, options.host);
    return stage;
  }

  /** Options for a stack with a console in lab mode. Only the console gets the key. */
  get stackOptions() {
    return {
      // Retention runs often, so that a visitor can watch it delete a segment.
      brokerProperties: { 'seatlog.http.records': 'true', 'log.retention.check.interval.ms': '2000' },
      console: {
        STAGE_URL: this.#server.url,
        STAGE_KEY: this.#server.key,
        SEATLOG_LAB: '1',
      },
    } satisfies Partial<StackOptions>;
  }

  attach(system: StagedSystem): void {
    this.#attached = system;
    this.#errors = new LastErrors(
      system.dataDirectory,
      system.processes.map(({ status }) => status.name),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server[Symbol.asyncDispose]();
  }

  get #system(): StagedSystem {
    if (this.#attached === null) throw new ControlError(503, 'The demo is still starting.');
    return this.#attached;
  }

  /** The console itself is left out, because nobody could start it again. */
  get #processes(): readonly StagedProcess[] {
    return this.#system.processes.filter(({ status }) => status.name !== 'console');
  }

  get #controlRoom(): ControlRoom {
    const { controlRoom } = this.#system;
    if (controlRoom === undefined) throw new ControlError(404, 'The control room is a part of `seatlog demo`.');
    return controlRoom;
  }

  #requireRunning(): void {
    if (this.#suspendedGhostBuyers !== null)
      throw new ControlError(409, 'The demo is stopped until the run of the lab has ended.');
  }

  /** The ghost buyers visit one event at a time. */
  async #ghostBuyersAt(eventId: string | undefined): Promise<StagedSystem['ghostBuyers']> {
    const { ghostBuyers } = this.#system;
    if (eventId === undefined || eventId === ghostBuyers.eventId || (await ghostBuyers.moveTo(eventId)))
      return ghostBuyers;
    throw new ControlError(409, 'Ghost buyers only visit test events that are on sale.');
  }

  /**
   * Stops the demo during a run of the lab, whose figures it would distort. Each process stops before those that it
   * depends on. PostgreSQL and Redis are idle without them.
   */
  async #suspend(): Promise<void> {
    const { ghostBuyers, controlRoom } = this.#system;
    this.#suspendedGhostBuyers = ghostBuyers.settings;
    await controlRoom?.suspend();
    // A guided experiment has just restored them.
    this.#suspendedGhostBuyers = ghostBuyers.settings;
    ghostBuyers.configure({ perMinute: 0 });
    const processes = this.#processes;
    this.#suspendedProcesses = processes.filter(({ status }) => !['down', 'stopping'].includes(status.state));
    for (const names of [/^booking-api/, /^(?!broker-|postgres|redis)/, /^broker-/]) {
      await Promise.all(processes.filter(({ status }) => names.test(status.name)).map((process) => process.stop()));
    }
  }

  #resume(): void {
    if (this.#suspendedGhostBuyers === null) return;
    for (const process of this.#suspendedProcesses) process.start();
    this.#system.controlRoom?.resume();
    this.#system.ghostBuyers.configure(this.#suspendedGhostBuyers);
    this.#suspendedGhostBuyers = null;
  }

  #statusOf({ status }: StagedProcess): StageProcess {
    if (!status.name.startsWith('broker-') || status.logCommand !== undefined) return status;
    return { ...status, logDirectory: join(this.#system.dataDirectory, status.name) };
  }

  async #act(name: string, request: StageRequest): Promise<StageAction> {
    const process = this.#processes.find(({ status }) => status.name === name);
    this.#requireRunning();
    if (process === undefined) throw new ControlError(404, `The demo does not control a process named ${name}.`);
    const at = Date.now();
    const command = await this.#execute(process, request);
    const [type, text] = MARKS[request.action] ?? [];
    // A container reports its changes itself.
    if (type !== undefined && process.commandOf === undefined)
      this.#system.controlRoom?.markOnChart(
        type === 'kill' && !name.startsWith('broker-') ? 'hold' : type,
        `${text} ${name}`,
      );
    return { at, name, action: request.action, command };
  }

  /** Returns the equivalent shell command. */
  async #execute(process: StagedProcess, request: StageRequest): Promise<string | null> {
    const { name, pid, state } = process.status;
    const ofDocker = process.commandOf?.(request);
    if (ofDocker !== undefined && (process.isManual === true || request.action === 'zero-indexes'))
      throw askToRun(ofDocker);
    if (request.action === 'zero-indexes') return zeroIndexes(this.#statusOf(process), request.partition);
    if (state === 'down' && request.action !== 'start') throw new ControlError(409, `${name} is down. Start it first.`);
    switch (request.action) {
      case 'start':
        process.start();
        return null;
      case 'pause':
        process.pause();
        return ofDocker ?? `kill -STOP ${pid}`;
      case 'resume':
        process.resume();
        return ofDocker ?? `kill -CONT ${pid}`;
      case 'stop':
        void process.stop();
        return ofDocker ?? `kill ${pid}`;
      case 'kill':
      case 'kill-and-return':
        await process.kill();
        if (request.action === 'kill-and-return') process.start();
        return ofDocker ?? `kill -9 ${pid}`;
    }
  }
}

function zeroIndexes({ name, state, logDirectory }: StageProcess, partition: string): string {
  if (logDirectory === undefined) throw new ControlError(409, `${name} is not a broker.`);
  if (state !== 'down') throw new ControlError(409, `${name} is ${state}. Stop it first.`);
  const folder = join(logDirectory, partition);
  const files = globSync('*.index', { cwd: folder }).map((file) => join(folder, file));
  if (files.length === 0) throw new ControlError(404, `${name} has no replica of ${partition}.`);
  for (const file of files) writeFileSync(file, Buffer.alloc(statSync(file).size));
  return `shred --exact --iterations 0 --zero ${folder}/*.index`;
}
