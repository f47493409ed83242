/**
 * Finds commands and flags in the help of the programs. Entries look like `seatlog topics create`,
 * `seatlog topics create --dry-run`, and `seatlog lab replay <min-isr>` for a value that the help lists.
 *
 * A pinned command or flag may be hidden from the help. It is kept as long as the program accepts it.
 */
import type { Outcome, Program } from './programs.ts';

/** No program has these flags. A program that is given one stops before it does anything. */
const UNKNOWN = '--qqqq';
const GUARD = '--zzzz';
const FLAG = /(?<![\w-])--?[a-zA-Z][\w.-]*(?<!\.)/g;
const HELP_FLAGS = ['-h', '--help'];
/** Sections of Commander's help that describe something else than the command itself. */
const OTHER_SECTIONS = /^(Arguments|Global Options|Examples):\n( .*\n)*/gm;

export class CommandLine {
  readonly #name: string;
  readonly #program: Program;
  readonly #outcomes = new Map<string, Promise<Outcome>>();

  constructor(name: string, program: Program) {
    this.#name = name;
    this.#program = program;
  }

  /** Returns the visible entries, and those of `pinned` that still work. */
  async entries(pinned: readonly string[], depth: number): Promise<string[]> {
    const entries = await this.#visible([], depth);
    for (const entry of pinned.filter((one) => one.startsWith(`${this.#name} `) && !entries.includes(one))) {
      if (await this.#works(entry.slice(this.#name.length + 1).split(' '))) entries.push(entry);
    }
    return entries;
  }

  async #visible(path: readonly string[], depth: number): Promise<string[]> {
    const { ok, output } = await this.#help(path);
    const command = [this.#name, ...path].join(' ');
    if (!ok) throw new Error(`${command} --help failed:\n${output}`);
    const help = output.replace(OTHER_SECTIONS, '');
    const entries = [command, ...flagsOf(help).map((flag) => `${command} ${flag}`)];
    for (const [word] of help.matchAll(/(?<=^ {2})[a-z][a-z0-9-]*(?=$| {2}|\||:\w| [<[])/gm)) {
      if (word === 'help') continue;
      const isCommand = path.length < depth && (await this.#isCommand([...path, word]));
      entries.push(...(isCommand ? await this.#visible([...path, word], depth) : [`${command} <${word}>`]));
    }
    return entries;
  }

  async #works(words: readonly string[]): Promise<boolean> {
    const path = words.slice(0, -1);
    const last = words.at(-1) ?? '';
    if (path.length > 0 && !(await this.#isCommand(path))) return false;
    if (last.startsWith('-')) return this.#acceptsFlag(path, last);
    if (!last.startsWith('<')) return this.#isCommand(words);
    const { output } = await this.#help(path);
    return output.split(/[^\w-]+/).includes(last.slice(1, -1)) || this.#isCommand([...path, last.slice(1, -1)]);
  }

  /** For an unknown command, a program fails or prints the help of the parent. */
  async #isCommand(path: readonly string[]): Promise<boolean> {
    const own = await this.#run([...path, '--help']);
    const parent = await this.#run([...path.slice(0, -1), '--help']);
    return own.ok && own.output !== parent.output;
  }

  /** A flag is accepted unless it causes the same message as an unknown flag. */
  async #acceptsFlag(path: readonly string[], flag: string): Promise<boolean> {
    const rejection = await this.#run([...path, UNKNOWN, '1', GUARD, '1']);
    // Commander reports missing options before unknown ones.
    const required = /required option '(?:-\w, )?(--[\w-]+)/.exec(rejection.output)?.[1];
    if (required !== undefined && !path.includes(required)) return this.#acceptsFlag([...path, required, '1'], flag);
    const line = rejection.output.split('\n').find((one) => one.includes(UNKNOWN.slice(2)));
    if (rejection.ok || line === undefined) return false;
    const [start = ''] = line.split(/-*qqqq/);
    const { output } = await this.#run([...path, flag, '1', GUARD, '1']);
    const rejected = /^-*([\w.-]*\w)/.exec(output.split(start)[1] ?? '')?.[1];
    return rejected !== flag.replace(/^-+/, '');
  }

  async #help(path: readonly string[]): Promise<Outcome> {
    const help = await this.#run([...path, '--help']);
    return help.output.includes('--help-all') ? this.#run([...path, '--help-all']) : help;
  }

  #run(args: readonly string[]): Promise<Outcome> {
    const key = args.join(' ');
    const outcome = this.#outcomes.get(key) ?? this.#program(args);
    this.#outcomes.set(key, outcome);
    return outcome;
  }
}

/** Returns the flags of the usage lines and of the list of options, but not those that a description mentions. */
function flagsOf(help: string): string[] {
  const [usage = ''] = help.split('\n\n');
  const options = help.match(/^ {2}-[\w.-]+(, -[\w.-]+)*/gm) ?? [];
  return ([usage, ...options].join(' ').match(FLAG) ?? []).filter((flag) => !HELP_FLAGS.includes(flag));
}
