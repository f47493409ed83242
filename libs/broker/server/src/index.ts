/** What the entry point of a node needs. `embedded.ts` is the entry point without the adapters for Node.js. */
export { nodePorts } from './broker-ports.ts';
export { NodeCleanerThread } from './cleaner/node-cleaner-thread.ts';
export { CommandLineError, parseCommandLine, usage } from './config/command-line.ts';
export { ConfigError } from './config/config-error.ts';
export { readConfigFile } from './config/config-file.ts';
export { settingsFromEnvironment } from './config/environment.ts';
export { type LoadedConfig, loadConfig } from './config/load.ts';
export type { RunningNode } from './node-options.ts';
export { createLogger, type Logger } from './logger.ts';
export { loadLinuxCalls } from './network/linux-calls.ts';
export { startNode } from './node.ts';
export { parseOpenFilesLimit } from './resources/open-files-budget.ts';
