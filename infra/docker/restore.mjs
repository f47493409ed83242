// The entry point of `docker compose run --rm restore`, which runs `seatlog restore` before the first start of the shop.
// It then stores TOKEN_SECRET where provisioning would generate one, so that a start without the variable accepts the tickets.
import { spawnSync } from 'node:child_process';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const TOKEN_FILE = '/var/lib/seatlog/secrets/token.env';

const flags = process.argv.slice(2);
const command = [...process.execArgv, join(import.meta.dirname, 'seatlog.mjs'), 'restore', '--no-wait', ...flags];
process.exitCode = spawnSync(process.execPath, command, { stdio: 'inherit' }).status ?? 2;

const isRestored = process.exitCode === 0 && !flags.some((flag) => /^(--check|--help.*|-h)$/.test(flag));
const secret = process.env.TOKEN_SECRET;
if (isRestored && secret) {
  // An env file has no escapes. A stored secret may have signed tickets too, so it is never replaced.
  if (secret.includes("'") || existsSync(TOKEN_FILE)) {
    process.stderr.write('Keep TOKEN_SECRET in .env, because each start needs it.\n');
  } else {
    const { uid, gid } = statSync(dirname(TOKEN_FILE));
    process.setgid(gid);
    process.setuid(uid);
    writeFileSync(TOKEN_FILE, `TOKEN_SECRET='${secret}'\n`, { mode: 0o600, flush: true });
  }
}
