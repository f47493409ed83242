/**
 * Runs a node as a process. SIGTERM, SIGINT and the exit of the process in SEATLOG_PARENT_PID stop it in order. Exit
 * codes: 0 stopped in order; 1 the start failed, an error was fatal, or the stop timed out; 2 invalid arguments or
 * configuration.
 */
import { existsSync, readFileSync } from 'node:fs';
import { InputError, systemClock, watchParent } from '@seatlog/runtime';
import { standardLog } from '@seatlog/runtime/log-output';
import {
  CommandLineError,
  ConfigError,
  createLogger,
  loadConfig,
  loadLinuxCalls,
  type LoadedConfig,
  type Logger,
  NodeCleanerThread,
  nodePorts,
  parseCommandLine,
  parseOpenFilesLimit,
  readConfigFile,
  type RunningNode,
  settingsFromEnvironment,
  startNode,
  usage,
} from '@seatlog/broker-server';

const PROCESS_LIMITS = '/proc/self/limits';
const STOP_DEADLINE_MS = 30_000;

function loadSettings(): LoadedConfig | null {
  const commandLine = parseCommandLine(process.argv.slice(2));
  if (commandLine.help) return null;
  const { configFile } = commandLine;
  return loadConfig({
    ...(configFile === null ? {} : { file: readConfigFile(configFile) }),
    environment: settingsFromEnvironment(process.env),
    overrides: commandLine.overrides,
  });
}

function loadSettingsOrExit(): LoadedConfig {
  try {
    const loaded = loadSettings();
    if (loaded !== null) return loaded;
    process.stdout.write(usage);
    process.exit(0);
  } catch (error) {
    const isExpected = error instanceof ConfigError || error instanceof CommandLineError || error instanceof InputError;
    if (!isExpected) throw error;
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exit(2);
  }
}

function readOpenFilesLimit(): number | null {
  return existsSync(PROCESS_LIMITS) ? parseOpenFilesLimit(readFileSync(PROCESS_LIMITS, 'utf8')) : null;
}

/**
 * Exits after an error that affects more than one partition. A supervisor restarts the process, and recovery repairs
 * the logs.
 */
function fatalErrorHandler(log: Logger): (error: unknown) => void {
  return (error) => {
    log.error('Fatal error; exiting', { error });
    process.exit(1);
  };
}

class StopRequests {
  readonly #log: Logger;
  readonly #startSignal = new AbortController();
  #node: RunningNode | null = null;
  #reason: string | null = null;

  constructor(log: Logger) {
    this.#log = log;
    process.on('SIGTERM', () => this.#requestStop('SIGTERM'));
    process.on('SIGINT', () => this.#requestStop('SIGINT'));
    const parentId = Number(process.env['SEATLOG_PARENT_PID'] ?? Number.NaN);
    if (!Number.isInteger(parentId) || parentId <= 0) return;
    watchParent(parentId, () => this.#requestStop(`parent process ${parentId} exited`));
  }

  get startSignal(): AbortSignal {
    return this.#startSignal.signal;
  }

  started(node: RunningNode): void {
    this.#node = node;
    if (this.#reason !== null) this.#stop(node);
  }

  #requestStop(reason: string): void {
    // Ctrl-C signals the whole process group, and the parent process then requests the same stop.
    if (this.#reason !== null) return;
    this.#log.info('Stop requested', { reason });
    this.#reason = reason;
    this.#startSignal.abort();
    if (this.#node !== null) this.#stop(this.#node);
  }

  #stop(node: RunningNode): void {
    setTimeout(() => {
      this.#log.error('Stop timed out; exiting', { deadlineMs: STOP_DEADLINE_MS });
      process.exit(1);
    }, STOP_DEADLINE_MS).unref();
    node.stop().then(() => process.exit(0), fatalErrorHandler(this.#log));
  }
}

const { config, warnings } = loadSettingsOrExit();
const output = standardLog((msg) => `${JSON.stringify({ level: 'warn', time: new Date(), msg })}\n`);
const log = createLogger(systemClock, config.values['seatlog.log.level'], (line) => output.write(line));
for (const warning of warnings) log.warn(warning);
const onFatalError = fatalErrorHandler(log);
process.on('uncaughtException', onFatalError);
process.on('unhandledRejection', onFatalError);
const stopRequests = new StopRequests(log);
try {
  const node = await startNode({
    config,
    log,
    ports: { ...nodePorts, cleanerThread: new NodeCleanerThread(), systemCalls: loadLinuxCalls() },
    readOpenFilesLimit,
    reservesDiskSpace: true,
    onFatal: onFatalError,
    startSignal: stopRequests.startSignal,
  });
  stopRequests.started(node);
} catch (error) {
  if (error === stopRequests.startSignal.reason) {
    log.info('Stopped before the start was complete');
    process.exit(0);
  }
  if (error instanceof ConfigError) {
    process.stderr.write(`${error.message}\n`);
    process.exit(2);
  }
  log.error('Start failed', { error });
  process.exit(1);
}
