// The entry point of `docker compose run --rm seatlog`. It starts as root to read the generated secrets, and then runs the
// command as the owner of the mounted checkout. That user can therefore edit and delete the files that it writes.
import { existsSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';

const OPERATOR_FILE = '/var/lib/seatlog/secrets/operator.env';
const TOKEN_FILE = '/var/lib/seatlog/secrets/token.env';

// Tells `backup` and `restore` that the shop signs its tickets with a generated secret.
if (!process.env.TOKEN_SECRET) process.env.TOKEN_SECRET_FILE = TOKEN_FILE;
for (const file of [OPERATOR_FILE, TOKEN_FILE]) if (existsSync(file)) process.loadEnvFile(file);
if (process.getuid() === 0) {
  const { uid, gid } = statSync('.');
  process.setgroups([gid]);
  process.setgid(gid);
  process.setuid(uid);
  // With TLS, PostgreSQL's programs look for a client certificate in HOME, and fail if they may not read that folder.
  if (uid !== 0) process.env.HOME = tmpdir();
}
await import('../../apps/cli/src/main.ts');
