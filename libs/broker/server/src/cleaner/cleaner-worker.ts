/** Entry point of the cleaner's thread. */
import { constants, getPriority, setPriority } from 'node:os';
import { parentPort } from 'node:worker_threads';
import { type CleanerRequest, CleanerServer } from '@seatlog/commit-log';
import { nodeFileSystem, systemClock } from '@seatlog/runtime';

// Only Linux has a priority per thread. Elsewhere, this would slow down the whole broker.
if (process.platform === 'linux') setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));

const server = new CleanerServer(nodeFileSystem, systemClock);
parentPort?.on('message', (request: CleanerRequest) =>
  server.request(request, (response) => parentPort?.postMessage(response, [])),
);
