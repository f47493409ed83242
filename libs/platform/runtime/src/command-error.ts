/** An expected error of a command, for example invalid arguments. The user sees its message without a stack trace. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}
