import { quoted, trimSpaces } from '@seatlog/runtime';

export interface CommandLine {
  readonly configFile: string | null;
  readonly overrides: ReadonlyMap<string, string>;
  readonly help: boolean;
}

export const usage = `Usage: node apps/broker/src/main.ts [--config server.properties] [--override key=value]...

The configs have the same names as in Apache Kafka. KAFKA_* environment variables take precedence over
the file, and --override takes precedence over both.
`;

export class CommandLineError extends Error {
  readonly code = 'COMMAND_LINE_INVALID';
}

export function parseCommandLine(commandArguments: readonly string[]): CommandLine {
  let configFile: string | null = null;
  let help = false;
  const overrides = new Map<string, string>();
  const rest = [...commandArguments];
  for (let argument = rest.shift(); argument !== undefined; argument = rest.shift()) {
    const [, name = argument, inline] = /^(--[a-z-]+)=(.*)$/s.exec(argument) ?? [];
    const value = (): string => {
      const nextValue = inline ?? rest.shift();
      if (nextValue === undefined) throw new CommandLineError(`${name} requires a value`);
      return nextValue;
    };
    switch (name) {
      case '--config':
        configFile = value();
        break;
      case '--override': {
        const [, key, text] = /^([^=]+)=(.*)$/s.exec(value()) ?? [];
        if (key === undefined || text === undefined)
          throw new CommandLineError('--override must have the form key=value');
        overrides.set(trimSpaces(key), text);
        break;
      }
      case '--help':
      case '-h':
        help = true;
        break;
      default:
        throw new CommandLineError(`unknown argument ${quoted(argument)}; use --config FILE or --override key=value`);
    }
  }
  return { configFile, overrides, help };
}
