import path from 'node:path';
import { shopServices } from '@seatlog/contracts';
import { CommandError } from '@seatlog/runtime';

/** The folders in apps/ that a demo runs or serves. */
export const APPS: readonly string[] = ['broker', ...shopServices.map(({ name }) => name), 'web'];

export const HELP = `Usage: npm run dev -- [app] [--inspect[=port] | --inspect-brk[=port]] [options of seatlog demo]

Runs the demo, and follows every edit. If a demo is running, uses that one, and follows only the app if you name one.
The app's whole log is shown, and of the others only warnings, errors and what they print. \`nx serve <app>\` does the same.

  app              ${APPS.join(', ')}
  --inspect        lets a debugger attach to the app's first process (default: booking-api, on port 9229)
  --inspect-brk    also waits for the debugger before the first line, for at most a minute`;

export interface DevOptions {
  readonly app: string | undefined;
  /** An option of Node.js for the app. */
  readonly inspect: string | undefined;
  readonly data: string | undefined;
  readonly demoArguments: readonly string[];
}

const isInspect = (word: string): boolean => /^--inspect(-brk|-wait)?(=|$)/.test(word);

export function parseOptions(words: readonly string[]): DevOptions | 'help' {
  if (words.includes('--help') || words.includes('-h')) return 'help';
  const inspect = words.find(isInspect);
  const others = words.filter((word) => !isInspect(word));
  const named = others[0]?.startsWith('-') === false ? others.shift() : undefined;
  const app = named ?? (inspect && 'booking-api');
  if (app !== undefined && !APPS.includes(app))
    throw new CommandError(`Unknown app ${app}. Use one of ${APPS.join(', ')}.`);
  if (app === 'web' && inspect !== undefined)
    throw new CommandError('--inspect is for services. Debug the pages with the tools of your browser.');
  const demoArguments = others.flatMap((word) => /^(--data)=(.*)$/.exec(word)?.slice(1) ?? word);
  const data = demoArguments.find((_, index) => demoArguments[index - 1] === '--data');
  return { app, inspect, data: data && path.resolve(data), demoArguments };
}
