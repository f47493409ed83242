import { once } from 'node:events';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { serveLab } from '@seatlog/load-tests';
import { integer } from '../arguments.ts';
import type { Context } from '../context.ts';

export function addServeCommand(lab: CommandUnknownOpts, { print, terminal: { signal } }: Context): void {
  lab
    .command('serve')
    .description('provide the lab over HTTP on loopback, for a console or a script; the demo includes it')
    .option('--port <port>', '0 selects a free port', integer(0, 65_535), 0)
    .action(async ({ port }) => {
      await using server = await serveLab(port);
      print(`${server.urlWithToken('/lab/runs')}\n\nSet LAB_URL of a console to this address. Press Ctrl-C to stop.\n`);
      if (!signal.aborted) await once(signal, 'abort');
    });
}
