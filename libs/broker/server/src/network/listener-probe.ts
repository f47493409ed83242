/**
 * Finds out whether a listener accepts a TCP connection. A kernel repeats a lost SYN only after a second, so the probe
 * starts a new attempt every few milliseconds until one has a result. A single lost packet is therefore not silence.
 */
import { type ByteStream, type Cancel, type Clock, type Network, type Timers, withoutOwnLag } from '@seatlog/runtime';

/** A listener sends at most a greeting or an error. A port that streams data is not read without end. */
const MAX_RECEIVED_BYTES = 4096;
/** Receives the bytes of all connections. Nobody reads them. */
const SINK = new Uint8Array(MAX_RECEIVED_BYTES);

export interface ListenerAddress {
  readonly host: string;
  readonly port: number;
}

export interface ProbePorts {
  /** Plain TCP. */
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
}

export interface Probe {
  readonly address: ListenerAddress;
  readonly timeoutMs: number;
  readonly attemptIntervalMs: number;
  /** Called when the accepted connection ends. */
  readonly onClosed: (hasTimedOut: boolean) => void;
}

export type ProbeResult =
  | { readonly type: 'accepted'; readonly stream: ByteStream; readonly connectMs: number }
  /** `failed` is an error of this machine, such as a lack of files or ports. */
  | { readonly type: 'refused' | 'silent' | 'failed' };

/** The caller owns an accepted connection, on which the kernel sends keepalive probes. */
export function probeListener(ports: ProbePorts, probe: Probe, done: (result: ProbeResult) => void): Cancel {
  const attempts = new Set<ByteStream>();
  let cancelAttempt: Cancel | null = null;
  const cancel = (): void => {
    cancelTimeout();
    cancelAttempt?.();
    for (const stream of attempts) stream.destroy();
    attempts.clear();
  };
  const finish = (result: ProbeResult): void => {
    if (result.type === 'accepted') attempts.delete(result.stream);
    cancel();
    done(result);
  };
  const attempt = (): void => {
    attempts.add(connect(ports, probe, finish));
    cancelAttempt = ports.timers.schedule(probe.attemptIntervalMs, attempt);
  };
  const cancelTimeout = withoutOwnLag(ports.timers).schedule(probe.timeoutMs, () => finish({ type: 'silent' }));
  attempt();
  return cancel;
}

function connect({ network, clock }: ProbePorts, probe: Probe, done: (result: ProbeResult) => void): ByteStream {
  const startMs = clock.monotonic();
  let receivedBytes = 0;
  const stream = network.connect(
    { ...probe.address, keepAlive: true },
    {
      connected: () => done({ type: 'accepted', stream, connectMs: clock.monotonic() - startMs }),
      refused: (_reason, code) => {
        // A router or this machine reports that the address does not respond, which is the same as silence.
        if (code !== 'EHOSTUNREACH') done({ type: code === 'ECONNREFUSED' ? 'refused' : 'failed' });
      },
      ended: (hasTimedOut = false) => probe.onClosed(hasTimedOut),
      memory: () => SINK,
      received: (_memory, length) => {
        receivedBytes += length;
        if (receivedBytes <= MAX_RECEIVED_BYTES) return;
        stream.destroy();
        probe.onClosed(false);
      },
    },
  );
  return stream;
}
