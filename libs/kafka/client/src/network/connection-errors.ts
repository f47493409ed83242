import { ErrorCode, SaslError } from '@seatlog/kafka-protocol';
import { errorMessage } from '@seatlog/runtime';
import { KafkaClientError } from '../errors.ts';

interface Address {
  readonly host: string;
  readonly port: number;
}

const CHECK_LISTENERS =
  'check that the broker is running, that its advertised.listeners are reachable from this host, and that ssl and sasl match the listener';
/** Node's codes for a certificate that cannot be verified, and for other failures of TLS itself. */
const TLS_ERROR_CODE = /CERT|^ERR_(SSL|TLS)_|^UNABLE_TO_|^INVALID_(CA|PURPOSE)$/;

export function connectionFailed(address: Address, reason: string, cause?: unknown): KafkaClientError {
  return new KafkaClientError('CONNECTION_FAILED', `cannot connect to ${address.host}:${address.port}: ${reason}`, {
    retriable: true,
    hint: CHECK_LISTENERS,
    cause,
  });
}

function securityFailure(
  code: string,
  address: Address,
  reason: string,
  hint: string,
  cause?: unknown,
): KafkaClientError {
  const message = `cannot connect to ${address.host}:${address.port}: ${reason}`;
  return new KafkaClientError(code, message, { retriable: false, hint, cause });
}

export function tlsRequired(address: Address): KafkaClientError {
  const hint = 'set the ssl option (security.protocol SSL or SASL_SSL)';
  return securityFailure('SECURITY_PROTOCOL_MISMATCH', address, 'the listener requires TLS', hint);
}

export function saslRequired(address: Address, mechanisms: readonly string[]): KafkaClientError {
  const reason = `the listener requires SASL with ${mechanisms.join(' or ')}`;
  const hint = 'set the sasl option (security.protocol SASL_SSL or SASL_PLAINTEXT)';
  return securityFailure('SECURITY_PROTOCOL_MISMATCH', address, reason, hint);
}

/** Returns the error for a socket that failed because of TLS, otherwise null. */
export function tlsFailure(address: Address, cause: Error | null): KafkaClientError | null {
  if (cause === null) return null;
  const { code = '', reason = cause.message } = cause as { readonly code?: string; readonly reason?: string };
  if (code === 'ECONNRESET' && reason.includes('TLS')) {
    // Retriable, because a broker that is shutting down does the same.
    return connectionFailed(address, 'closed during the TLS handshake; the listener may not use TLS', cause);
  }
  if (!TLS_ERROR_CODE.test(code)) return null;
  return securityFailure('SSL_HANDSHAKE_FAILED', address, `TLS handshake failed: ${reason}`, tlsHint(code), cause);
}

function tlsHint(code: string): string {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return "the broker's certificate must contain the host name that clients use";
  if (/^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/.test(code)) return "renew the broker's certificate, or correct the clock";
  if (/ALERT.*(CERTIFICATE|_CA)/.test(code)) return 'set ssl.cert and ssl.key to a certificate that the broker trusts';
  if (code.startsWith('ERR_')) return 'check that the listener uses TLS, and whether it requires a client certificate';
  return "set ssl.ca (ssl.ca.location) to the authority that signed the broker's certificate";
}

export function authenticationFailed(address: Address, cause: unknown): KafkaClientError {
  if (cause instanceof KafkaClientError) return cause;
  if (!(cause instanceof SaslError)) {
    const message = `cannot obtain credentials for ${address.host}:${address.port}: ${String(cause)}`;
    return new KafkaClientError('CONNECTION_FAILED', message, { retriable: true, hint: 'check sasl.token', cause });
  }
  switch (cause.errorCode) {
    case ErrorCode.ILLEGAL_SASL_STATE:
      return securityFailure('SECURITY_PROTOCOL_MISMATCH', address, cause.message, 'remove the sasl option');
    case ErrorCode.UNSUPPORTED_SASL_MECHANISM:
      return securityFailure('UNSUPPORTED_SASL_MECHANISM', address, cause.message, 'change sasl.mechanism');
    default: {
      const hint = 'check the credentials, and that they exist for this mechanism';
      return securityFailure('SASL_AUTHENTICATION_FAILED', address, cause.message, hint);
    }
  }
}

export function connectionClosed(address: Address, cause: unknown): KafkaClientError {
  return new KafkaClientError('CONNECTION_CLOSED', `the connection to ${address.host}:${address.port} was closed`, {
    retriable: true,
    hint: 'the client reconnects automatically; if the error persists, check the log of the broker',
    cause: cause ?? undefined,
  });
}

export function brokerReplaced(address: Address): KafkaClientError {
  const message = `${address.host}:${address.port} does not respond, and the cluster has taken its partitions away`;
  return new KafkaClientError('CONNECTION_CLOSED', message, {
    retriable: true,
    hint: 'the client continues with the other brokers; check the machine and the network of this one',
  });
}

export function requestTimedOut(address: Address, api: string, afterMs: number): KafkaClientError {
  return new KafkaClientError(
    'REQUEST_TIMEOUT',
    `${address.host}:${address.port} did not respond to ${api} within ${Math.round(afterMs)} ms`,
    {
      retriable: true,
      hint: 'check whether the broker is overloaded or unreachable, or raise requestTimeoutMs',
    },
  );
}

export function malformedResponse(address: Address, cause: unknown): KafkaClientError {
  return new KafkaClientError(
    'MALFORMED_RESPONSE',
    `malformed response from ${address.host}:${address.port}: ${errorMessage(cause)}`,
    {
      retriable: true,
      hint: 'check that the address is a Kafka listener without TLS',
      cause,
    },
  );
}
