import { runCommand } from '@seatlog/local-stack/command';
import { seatlog } from './seatlog.ts';

await runCommand(async (stopSignal) => {
  const { stdin, stdout, stderr, env } = process;
  // The reader of a pipe, such as `head`, may exit first.
  const pipeClosed = new AbortController();
  stdout.on('error', () => pipeClosed.abort());
  const signal = AbortSignal.any([stopSignal, pipeClosed.signal]);
  const code = await seatlog(process.argv.slice(2), { stdin, stdout, stderr, env, signal });
  // Exiting would discard output that is still buffered.
  await new Promise((resolve) => stdout.write('', resolve));
  return code;
}, 2);
