// The entry point of `docker compose run --rm seatlog`. It starts as root to read the generated secrets, and then runs the
// command as the owner of the mounted checkout.
import { existsSync } from 'node:fs';
import { becomeOwnerOf } from '../../apps/cli/src/become-owner.ts';

const OPERATOR_FILE = '/var/lib/seatlog/secrets/operator.env';
const TOKEN_FILE = '/var/lib/seatlog/secrets/token.env';

// Tells `backup` and `restore` that the shop signs its tickets with a generated secret.
if (!process.env.TOKEN_SECRET) process.env.TOKEN_SECRET_FILE = TOKEN_FILE;
for (const file of [OPERATOR_FILE, TOKEN_FILE]) if (existsSync(file)) process.loadEnvFile(file);
becomeOwnerOf('.');
await import('../../apps/cli/src/main.ts');
