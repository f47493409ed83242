import { spawnSync } from 'node:child_process';
import { arch, availableParallelism, cpus, platform, release, totalmem } from 'node:os';
import { isCheckout, repositoryRoot } from '@seatlog/local-stack';

export interface Fingerprint {
  readonly commit: string | null;
  /** Whether the checkout has uncommitted changes outside of the docs. */
  readonly changed: boolean | null;
  readonly node: string;
  readonly system: string;
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGiB: number;
}

export function fingerprint(): Fingerprint {
  const status = git('status', '--porcelain', '--', ':!docs', ':!*.md', ':!load-tests/experiments/*/*');
  return {
    commit: git('rev-parse', 'HEAD'),
    changed: status === null ? null : status !== '',
    node: process.version,
    system: `${platform()} ${release()} ${arch()}`,
    cpu: cpus()[0]?.model ?? 'unknown',
    cores: availableParallelism(),
    memoryGiB: Math.round(totalmem() / 2 ** 30),
  };
}

function git(...parameters: readonly string[]): string | null {
  // The package may be installed in the repository of another project.
  if (!isCheckout) return null;
  const { status, stdout } = spawnSync('git', parameters, { cwd: repositoryRoot, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : null;
}
