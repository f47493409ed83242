/** `npm run dev` and `nx serve <app>`: makes the demo follow every edit. It starts a demo, unless one is running. */
import path from 'node:path';
import { print, runCommand } from '@seatlog/local-stack';
import { root } from '../steps.ts';
import { Bundler } from './bundler.ts';
import { Demo } from './demo.ts';
import { followEdits } from './edits.ts';
import { type DevOptions, HELP, parseOptions } from './options.ts';
import { buildPages, PageServers } from './page-servers.ts';
import { TypeCheck } from './type-check.ts';

/** The demo itself runs or reads these, once. A migration is never applied on saving, because it may be unfinished. */
const READ_AT_START = /\.sql$|^(apps\/(cli|demo)|libs\/ticketing\/stack|libs\/platform\/local-stack)\/|\/services\.ts$/;

async function develop(options: DevOptions, stopSignal: AbortSignal): Promise<number> {
  await using demo = new Demo(options);
  const signal = AbortSignal.any([stopSignal, demo.ended]);
  const programs = demo.appsToFollow.filter((app) => app !== 'web');
  const edits = followEdits(signal);
  print('  … compiling');
  if (!demo.isRunning && !options.demoArguments.includes('--no-build')) await buildPages();
  await using pages = demo.appsToFollow.includes('web') ? await PageServers.open((app) => demo.urlOf(app)) : null;
  const bundler = new Bundler();
  if ((await bundler.build(programs)).length < programs.length) return 1;
  await demo.serve(programs, pages?.variables ?? {}, signal);
  if (signal.aborted) return demo.exitCode;
  print(
    `Following your edits.${pages === null ? '' : ` The pages reload at ${Object.values(pages.variables).join(' and ')}.`}`,
  );
  // A browser remembers the secret for each address, and a demo that was running already has printed another one.
  const consoleUrl = pages?.variables['CONSOLE_URL'];
  if (consoleUrl !== undefined && demo.urlOf('console') !== undefined)
    print(`The console with its secret: ${consoleUrl}/control#secret=${demo.operatorSecret}`);

  const types = new TypeCheck(demo.appsToFollow, signal);
  types.request();
  for await (const files of edits) {
    const begin = performance.now();
    for (const file of files.map((one) => path.relative(root, one)).filter((one) => READ_AT_START.test(one)))
      print(`  ! Start the demo again to apply ${file}.`);
    const built = await bundler.build(programs.filter((program) => bundler.isAffected(program, files)));
    if (await demo.restart(built, signal))
      print(`  ✓ ${built.join(', ')} ready  ${((performance.now() - begin) / 1000).toFixed(1)} s after the edit`);
    types.request();
  }
  return demo.exitCode;
}

await runCommand(async (signal) => {
  const options = parseOptions(process.argv.slice(2));
  if (options !== 'help') return develop(options, signal);
  print(HELP);
  return 0;
});
