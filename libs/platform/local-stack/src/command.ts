/** For commands that start no servers. The main entry point also loads the clients of PostgreSQL and Redis. */
export { LocalStackError } from './local-stack-error.ts';
export { runCommand } from './run-command.ts';
