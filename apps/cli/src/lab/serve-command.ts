import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { serveLab } from '@seatlog/load-tests';
import { inputAt, parseInteger } from '@seatlog/runtime';
import { asksForHelp, type Write } from './subcommand.ts';

const HELP = `seatlog lab serve [options]

Provides the lab over HTTP on loopback, for the console or for your own scripts. The demo already includes it.

  --port n  default: a free port
`;

export async function serveCommand(args: readonly string[], write: Write, signal: AbortSignal): Promise<number> {
  if (asksForHelp(args)) {
    write(HELP);
    return 0;
  }
  const { values } = parseArgs({ args: [...args], options: { port: { type: 'string', default: '0' } } });
  await using server = await serveLab(inputAt('--port', () => parseInteger(values.port, { min: 0, max: 65_535 })));
  write(`${server.urlWithToken('/lab/runs')}\n\nSet LAB_URL of a console to this address. Press Ctrl-C to stop.\n`);
  if (!signal.aborted) await once(signal, 'abort');
  return 0;
}
