/** Returns the command as a shell accepts it. */
export function commandLine(subcommand: string, args: readonly string[]): string {
  const quoted = args.map((arg) => (/^[\w,.:=@+/-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", String.raw`'\''`)}'`));
  return [process.env['SEATLOG_COMMAND'] || 'npx seatlog', subcommand, ...quoted].join(' ');
}
