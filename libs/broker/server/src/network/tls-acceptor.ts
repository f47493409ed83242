/**
 * Performs the TLS handshakes of one listener. It takes sockets that are already accepted, so that connection limits
 * and timeouts also apply during the handshake.
 */
import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import type { TlsSettings } from '@seatlog/runtime';
import { subjectOf } from '../security/distinguished-name.ts';

const HANDSHAKE_RECORD = 0x16;
/** A fatal `protocol_version` alert. Kafka clients recognize it, and report that the listener requires TLS. */
const NOT_TLS_ALERT = Uint8Array.of(0x15, 3, 3, 0, 2, 2, 70);

type Secured = (socket: TLSSocket, subject: string | null) => void;

export class TlsAcceptor {
  readonly #server: Server;
  readonly #isCertificateRequired: boolean;
  readonly #onFailure: (error: Error) => void;
  /** Handshakes in progress, by `connectionKey`. */
  readonly #handshakes = new Map<string, Secured>();

  constructor(settings: TlsSettings, onFailure: (error: Error) => void) {
    this.#isCertificateRequired = settings.clientAuth === 'required';
    this.#onFailure = onFailure;
    this.#server = createServer(
      { ...settings, requestCert: settings.clientAuth !== 'none', rejectUnauthorized: this.#isCertificateRequired },
      (socket) => this.#complete(socket),
    );
    this.#server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      this.#report(socket, socket.authorizationError ?? error.code ?? error.message);
      socket.destroy();
    });
  }

  /** Calls `secured` after a successful handshake. Otherwise `socket` closes. */
  accept(socket: Socket, secured: Secured): void {
    socket.once('data', (head: Buffer) => {
      if (head[0] !== HANDSHAKE_RECORD) {
        this.#report(socket, 'the client does not use TLS');
        socket.end(NOT_TLS_ALERT);
        return;
      }
      const key = connectionKey(socket);
      this.#handshakes.set(key, secured);
      socket.once('close', () => this.#handshakes.delete(key));
      socket.pause().unshift(head);
      this.#server.emit('connection', socket);
    });
    socket.resume();
  }

  #complete(socket: TLSSocket): void {
    const secured = this.#handshakes.get(connectionKey(socket));
    const certificate = socket.getPeerX509Certificate();
    const isAccepted = certificate === undefined ? !this.#isCertificateRequired : socket.authorized;
    if (!isAccepted) this.#report(socket, socket.authorizationError ?? 'no client certificate');
    const subject = certificate === undefined ? null : subjectOf(certificate.raw);
    const isUnreadable = certificate !== undefined && subject === null;
    if (isAccepted && isUnreadable) this.#report(socket, 'the subject of the certificate is not in DER');
    if (!isAccepted || isUnreadable || secured === undefined) return void socket.destroy();
    socket.disableRenegotiation();
    secured(socket, subject);
  }

  #report({ remoteAddress = 'a client' }: Socket, reason: Error | string): void {
    this.#onFailure(new Error(`TLS handshake with ${remoteAddress} failed: ${String(reason)}`));
  }
}

function connectionKey({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
