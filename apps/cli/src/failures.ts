import { inspect } from 'node:util';
import { CommanderError } from '@commander-js/extra-typings';
import { AdminError, KafkaClientError } from '@seatlog/kafka-client';
import { ProtocolError } from '@seatlog/kafka-protocol';
import { LocalStackError } from '@seatlog/local-stack/command';
import { CommandError, InputError, OperationError, terminalLines } from '@seatlog/runtime';
import type { Context } from './context.ts';

const ExitCode = { failed: 1, invalidUsage: 2, interrupted: 130 } as const;

export { OperationError };

export class UsageError extends OperationError {}

/** Replacements for hints of the client that refer to its API. */
const HINTS: Readonly<Record<string, string>> = {
  TOPIC_ALREADY_EXISTS: 'add --if-not-exists, or choose another name',
  UNKNOWN_TOPIC_OR_PARTITION: 'check the name with `seatlog topics list`, or create it with `seatlog topics create`',
  GROUP_ID_NOT_FOUND: 'check the name with `seatlog groups list`',
  INVALID_REPLICATION_FACTOR: 'use at most one replica per broker; `seatlog doctor` lists the brokers',
  INVALID_PARTITIONS: 'the number of partitions can only increase',
  INVALID_CONFIG: '`seatlog configs describe --all` shows the valid names and their current values',
  SECURITY_PROTOCOL_MISMATCH: 'set security.protocol and the ssl.* and sasl.* properties with -X or --command-config',
  REQUEST_TIMEOUT: 'check the cluster with `seatlog doctor`, or raise --timeout',
};

export function hasCode(error: unknown, ...codes: readonly string[]): error is KafkaClientError {
  return error instanceof KafkaClientError && codes.includes(error.code);
}

/** Prints an error and returns the exit code. Rethrows a bug, unless the command has its own `failureCode`. */
export function reportFailure(error: unknown, { terminal: { stderr, signal }, failureCode }: Context): number {
  if (signal.aborted) return failureCode ?? ExitCode.interrupted;
  // Commander has printed its message already.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : ExitCode.invalidUsage;
  const errors = error instanceof AdminError ? error.failures.map((failure) => failure.error) : [error];
  const texts = errors.map((one) => {
    const text = failureText(one);
    if (text === undefined && failureCode === undefined) throw one;
    return text ?? inspect(one);
  });
  for (const text of new Set(texts)) stderr.write(`error: ${terminalLines(text)}\n`);
  const isUsage = error instanceof UsageError || error instanceof InputError || hasCode(error, 'INVALID_CONFIGURATION');
  return failureCode ?? (isUsage ? ExitCode.invalidUsage : ExitCode.failed);
}

function failureText(error: unknown): string | undefined {
  if (error instanceof KafkaClientError) return `${error.message}\nhint: ${HINTS[error.code] ?? error.hint}`;
  if (error instanceof OperationError) return `${error.message}\nhint: ${error.hint}`;
  if (error instanceof LocalStackError) return `${error.problem} [${error.code}]\nhint: ${error.hint}`;
  if (error instanceof InputError) return `${error.problem}\nhint: ${error.hint}`;
  if (error instanceof ProtocolError && error.code === 'VALUE_OUT_OF_RANGE') {
    return `a name or number exceeds a limit of Kafka's protocol: ${error.message}\nhint: use a shorter name or a smaller number`;
  }
  if (error instanceof Error && 'syscall' in error) return `${error.message}\nhint: check the path and its permissions`;
  return error instanceof CommandError ? error.message : undefined;
}
