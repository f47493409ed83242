/** Parses a Dockerfile into stages and instructions. Supports only what the Dockerfile of this repository uses. */

export interface Copy {
  /** Name of a stage, or null for the build context. */
  readonly from: string | null;
  readonly sources: readonly string[];
  readonly target: string;
}

type Instruction = readonly [keyword: string, rest: string];

export interface Stage {
  readonly name: string;
  readonly base: string;
  readonly copies: readonly Copy[];
  readonly commands: readonly string[];
  readonly user: string | null;
}

interface MutableStage {
  readonly name: string;
  readonly base: string;
  readonly copies: Copy[];
  readonly commands: string[];
  user: string | null;
}

export class Dockerfile {
  readonly stages: ReadonlyMap<string, Stage>;

  constructor(text: string) {
    const stages = new Map<string, MutableStage>();
    let stage: MutableStage | undefined;
    for (const [instruction, rest] of parseInstructions(text)) {
      if (instruction === 'FROM') {
        const [, base, name] = /^(\S+) AS (\S+)$/.exec(rest) ?? [];
        if (base === undefined || name === undefined) throw new Error(`FROM ${rest}: the stage needs a name`);
        stage = { name, base, copies: [], commands: [], user: null };
        stages.set(name, stage);
        continue;
      }
      if (stage === undefined) throw new Error(`${instruction} ${rest}: must follow a FROM`);
      if (instruction === 'COPY') stage.copies.push(parseCopy(rest));
      else if (instruction === 'RUN') stage.commands.push(rest);
      else if (instruction === 'USER') stage.user = rest;
    }
    this.stages = stages;
  }

  /** Returns the stage and the stages that it is based on, nearest first. */
  stageChain(name: string): readonly Stage[] {
    const stage = this.stages.get(name);
    return stage === undefined ? [] : [stage, ...this.stageChain(stage.base)];
  }

  /** Images that are not stages of this file. */
  get images(): readonly string[] {
    return [...this.stages.values()].map(({ base }) => base).filter((base) => !this.stages.has(base));
  }
}

function parseInstructions(text: string): readonly Instruction[] {
  return text
    .split('\n')
    .filter((line) => !line.trimStart().startsWith('#'))
    .join('\n')
    .replaceAll(/\\\n\s*/g, ' ')
    .split('\n')
    .flatMap((line) => {
      const [, instruction, rest] = /^([A-Z]+)\s+(.*)$/.exec(line.trim()) ?? [];
      return instruction === undefined || rest === undefined ? [] : [[instruction, rest] as const];
    });
}

function parseCopy(rest: string): Copy {
  const [, from, paths = ''] = /^(?:--from=(\S+) )?(?:--chmod=\S+ )?(.*)$/.exec(rest) ?? [];
  const words = paths.split(/\s+/);
  return { from: from ?? null, sources: words.slice(0, -1), target: words.at(-1) ?? '' };
}
