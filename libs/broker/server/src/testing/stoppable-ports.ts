/**
 * Ports of one node that can be paused, as SIGSTOP pauses a process. Timers, turns and received data wait meanwhile,
 * and are delivered together when the node resumes. Others can still connect, but get no response.
 */
import type {
  ByteReceiver,
  ByteStream,
  ConnectingReceiver,
  IncomingStream,
  Network,
  Timers,
  Turns,
} from '@seatlog/runtime';
import type { BrokerPorts } from '../broker-ports.ts';

/** Which end of a connection the node has closed. */
interface LocalEnd {
  isDestroyed: boolean;
}

export class StoppablePorts {
  readonly ports: BrokerPorts;
  #isStopped = false;
  #isDead = false;
  #late: (() => void)[] = [];
  readonly #accepted: IncomingStream[] = [];

  constructor(inner: BrokerPorts) {
    this.ports = {
      ...inner,
      timers: this.#timers(inner.timers),
      turns: this.#turns(inner.turns),
      network: this.#network(inner.network),
    };
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Runs everything that is late, in order. The caller must run the turns that result from it. */
  resume(): void {
    this.#isStopped = false;
    for (const action of this.#late.splice(0)) action();
  }

  /** Ends the process: nothing of it runs afterwards, and the connections that wait for it are closed. */
  end(): void {
    this.#isDead = true;
    this.#late = [];
    for (const stream of this.#accepted.splice(0)) stream.destroy();
  }

  #run(action: () => void): void {
    if (this.#isDead) return;
    if (this.#isStopped) this.#late.push(action);
    else action();
  }

  #timers(inner: Timers): Timers {
    return {
      schedule: (delayMs, action) => {
        let isCancelled = false;
        const cancel = inner.schedule(delayMs, () =>
          this.#run(() => {
            if (!isCancelled) action();
          }),
        );
        return () => {
          isCancelled = true;
          cancel();
        };
      },
    };
  }

  #turns(inner: Turns): Turns {
    return { defer: (action) => inner.defer(() => this.#run(action)) };
  }

  #network(inner: Network): Network {
    return {
      hostname: () => inner.hostname(),
      listen: (address, events) =>
        inner.listen(address, {
          accepted: (stream) => {
            this.#accepted.push(stream);
            this.#run(() => events.accepted(this.#incoming(stream)));
          },
          failed: (error) => this.#run(() => events.failed(error)),
        }),
      connect: (address, receiver) => {
        const end: LocalEnd = { isDestroyed: false };
        const gated: ConnectingReceiver = {
          ...this.#receiver(receiver, end),
          connected: () => this.#runWhileOpen(end, () => receiver.connected()),
          refused: (reason, code) => this.#runWhileOpen(end, () => receiver.refused(reason, code)),
        };
        return this.#stream(inner.connect(address, gated), end);
      },
    };
  }

  #incoming(stream: IncomingStream): IncomingStream {
    const end: LocalEnd = { isDestroyed: false };
    return {
      remoteAddress: stream.remoteAddress,
      get isDestroyed() {
        return stream.isDestroyed;
      },
      open: (receiver) => this.#stream(stream.open(this.#receiver(receiver, end)), end),
      destroy: () => stream.destroy(),
    };
  }

  #runWhileOpen(end: LocalEnd, action: () => void): void {
    this.#run(() => {
      if (!end.isDestroyed) action();
    });
  }

  #receiver(receiver: ByteReceiver, end: LocalEnd): ByteReceiver {
    const run = (action: () => void): void => this.#runWhileOpen(end, action);
    return {
      memory: () => receiver.memory(),
      received: (memory, length) => {
        if (!this.#isStopped && !this.#isDead) return receiver.received(memory, length);
        // `slice` of a Buffer would return a view, and the receiver reuses that memory.
        const bytes = Uint8Array.from(memory.subarray(0, length));
        run(() => receiver.received(bytes, length));
      },
      ended: (hasTimedOut) => run(() => receiver.ended(hasTimedOut)),
    };
  }

  #stream(stream: ByteStream, end: LocalEnd): ByteStream {
    return {
      resume: () => stream.resume(),
      pause: () => stream.pause(),
      write: (parts, bytes, written) => stream.write(parts, bytes, () => this.#run(written)),
      destroy: () => {
        end.isDestroyed = true;
        stream.destroy();
      },
    };
  }
}
