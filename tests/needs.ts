/**
 * What some tests need from the machine. Each need is a tag of Vitest: a test with `{ tags: 'kcat' }` is skipped on a
 * machine without kcat, and the summary of the run then says what to install.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDebianLike } from '@seatlog/local-stack';
import { findChromium } from '@seatlog/test-services/chromium';
import type { TestTagDefinition } from 'vitest/config';

interface Need {
  readonly isMet: () => boolean;
  readonly remedy: string;
}

const succeeds = (command: string, ...args: readonly string[]): boolean =>
  spawnSync(command, args, { stdio: 'ignore' }).status === 0;

const isOnPath = (command: string): boolean => succeeds('sh', '-c', `command -v ${command}`);

const isRoot = (): boolean => process.getuid?.() === 0;

const PTRACE_SCOPE = '/proc/sys/kernel/yama/ptrace_scope';

/** By default, Ubuntu lets only root attach to a running process. */
const canAttach = (): boolean =>
  isRoot() || !existsSync(PTRACE_SCOPE) || Number(readFileSync(PTRACE_SCOPE, 'utf8')) === 0;

const program = (debianPackage: string, command: string, ...args: readonly string[]): Need => ({
  isMet: () => succeeds(command, ...args),
  remedy: `Install ${command} (apt-get install ${debianPackage}).`,
});

/** Root in a container may lack the permission. */
function canMount(): boolean {
  if (!isRoot()) return false;
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-mount-'));
  const isMounted = succeeds('mount', '-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', folder);
  if (isMounted) succeeds('umount', folder);
  rmdirSync(folder);
  return isMounted;
}

const NEEDS: Readonly<Record<string, Need>> = {
  caddy: {
    // Older releases do not retry a POST after a refused connection.
    isMet: () => {
      const [version = ''] = /\d+\.\d+\.\d+/.exec(String(spawnSync('caddy', ['version']).stdout)) ?? [];
      return version.localeCompare('2.11.2', 'en', { numeric: true }) >= 0;
    },
    remedy: 'Install Caddy 2.11.2 or later (micromamba install caddy, or see caddyserver.com).',
  },
  chromium: {
    isMet: () => findChromium() !== undefined,
    remedy: 'Install Chromium (apt-get install chromium-headless-shell), or set CHROMIUM_PATH.',
  },
  faketime: program('faketime', 'faketime', '--version'),
  firefox: {
    isMet: () => ['firefox', 'geckodriver', 'Xvfb'].every(isOnPath),
    remedy:
      'Install Firefox and Xvfb (apt-get install firefox-esr xvfb), and geckodriver (micromamba install geckodriver).',
  },
  k6: { isMet: () => succeeds('k6', 'version'), remedy: 'Install k6 (micromamba install k6, or see k6.io).' },
  kcat: program('kcat', 'kcat', '-V'),
  kubectl: {
    isMet: () => isOnPath('kubectl'),
    remedy: 'Install kubectl (micromamba install kubernetes-client, or see kubernetes.io).',
  },
  nginx: program('nginx-light', 'nginx', '-v'),
  'pg-dump': {
    isMet: () => Number(/\d+/.exec(String(spawnSync('pg_dump', ['--version']).stdout))?.[0]) >= 18,
    remedy: 'Put pg_dump, pg_restore and psql of PostgreSQL 18 on the PATH (apt-get install postgresql-client-18).',
  },
  pgbouncer: program('pgbouncer', 'pgbouncer', '--version'),
  prlimit: program('util-linux', 'prlimit', '--version'),
  prometheus: {
    isMet: () => succeeds('prometheus', '--version') && succeeds('promtool', '--version'),
    remedy: 'Install prometheus and promtool (apt-get install prometheus).',
  },
  strace: {
    isMet: () => canAttach() && succeeds('strace', '-f', '-o', '/dev/null', '-e', 'inject=fdatasync:error=EIO', 'true'),
    remedy:
      'Install strace (apt-get install strace), and allow it to trace processes (sysctl kernel.yama.ptrace_scope=0).',
  },
  'stripe-mock': {
    isMet: () => succeeds(process.env['STRIPE_MOCK'] || 'stripe-mock', '-version'),
    remedy: 'Put stripe-mock on the PATH (go install github.com/stripe/stripe-mock@v0.203.0).',
  },
  webkit: {
    isMet: () => ['WebKitWebDriver', 'Xvfb'].every(isOnPath),
    remedy: 'Install WebKitWebDriver and Xvfb (apt-get install webkit2gtk-driver xvfb).',
  },
  debian: { isMet: isDebianLike, remedy: 'Run them on Debian or Ubuntu.' },
  linux: { isMet: () => process.platform === 'linux', remedy: 'Run them on Linux.' },
  root: { isMet: isRoot, remedy: 'Run them as root.' },
  tmpfs: { isMet: canMount, remedy: 'Run them as root on Linux, with the permission to mount a tmpfs.' },
  ext4: {
    isMet: () => canMount() && succeeds('mkfs.ext4', '-V') && succeeds('losetup', '--find'),
    remedy: 'Install mkfs.ext4 (apt-get install e2fsprogs), and run them as root, with a loop device.',
  },
  nftables: {
    isMet: () => isRoot() && isOnPath('ss') && succeeds('unshare', '--net', 'nft', 'list', 'tables'),
    remedy: 'Install nft and ss (apt-get install nftables iproute2), and run them as root, with network namespaces.',
  },
  namespaces: {
    isMet: () => isRoot() && succeeds('unshare', '--net', 'ip', 'link', 'add', 'type', 'veth'),
    remedy: 'Install ip (apt-get install iproute2), and run them as root, with network namespaces.',
  },
};

/** The description of a tag is its remedy. */
export const tagsOfNeeds = (): TestTagDefinition[] =>
  Object.entries(NEEDS).map(([name, { isMet, remedy }]) => ({
    name,
    description: remedy,
    ...(!isMet() && { skip: true }),
  }));
