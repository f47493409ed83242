/** What the stage and the control room need of a shop. The demo has child processes, and Compose has containers. */
import { ControlError } from '@seatlog/load-tests/server';
import type { SupervisedProcess } from '@seatlog/local-stack';
import type { Stack, StackEndpoints } from '@seatlog/ticketing-stack';
import type { StageRequest } from '@seatlog/view-contracts';

export interface StagedProcess
  extends Pick<SupervisedProcess, 'status' | 'pause' | 'resume' | 'kill' | 'stop' | 'start'> {
  /** Its name in a consumer group. Default: its name. */
  readonly clientId?: string | undefined;
  /** The stage can only watch it, so the user has to run the command. */
  readonly isManual?: boolean;
  /** Only containers have it. Returns the equivalent command of Docker. */
  commandOf?(request: StageRequest): string;
}

export interface StagedShop extends Pick<Stack, 'dataDirectory' | 'simulated' | 'simulate'> {
  readonly endpoints: Pick<
    StackEndpoints,
    'brokers' | 'brokerHttpUrls' | 'databaseUrl' | 'bookingApiUrl' | 'paymentSimulatorUrl' | 'operatorSecret'
  >;
}

/** The pages offer a command at the end of a message for copying. */
export function askToRun(command: string): ControlError {
  return new ControlError(409, `Only Docker can do this. Run it in a terminal: \`${command}\``);
}
