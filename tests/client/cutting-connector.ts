/**
 * Network connector that closes a connection when a response has arrived, before the client can read it. The broker
 * has executed the request, but the client does not know that. Works with any broker.
 */
import { nodeConnector, type Connector, type Link, type LinkEvents } from '@seatlog/kafka-client';

export class CuttingConnector implements Connector {
  /** Called for each chunk of a response. Returns true to close the connection. */
  shouldCut: () => boolean = () => false;
  #cuts = 0;

  get cuts(): number {
    return this.#cuts;
  }

  open(host: string, port: number, events: LinkEvents): Link {
    let isCut = false;
    const link = nodeConnector.open(host, port, {
      connected: () => events.connected(),
      target: () => events.target(),
      drained: () => events.drained(),
      closed: (reason) => events.closed(reason),
      received: (length) => {
        if (isCut) return;
        if (this.shouldCut()) {
          isCut = true;
          this.#cuts += 1;
          link.destroy();
        } else {
          events.received(length);
        }
      },
    });
    return link;
  }
}
