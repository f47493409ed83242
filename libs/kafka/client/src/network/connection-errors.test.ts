import { ErrorCode, SaslError } from '@seatlog/kafka-protocol';
import { expect, it } from 'vitest';
import {
  authenticationFailed,
  connectionClosed,
  malformedResponse,
  requestTimedOut,
  saslRequired,
  tlsFailure,
} from './connection-errors.ts';

const ADDRESS = { host: 'broker', port: 9093 };
const tlsError = (code: string, reason?: string): Error => Object.assign(new Error('message'), { code, reason });

it.each([
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'must contain the host name'],
  ['CERT_HAS_EXPIRED', 'renew'],
  ['CERT_NOT_YET_VALID', 'renew'],
  ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'set ssl.cert and ssl.key'],
  ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', 'set ssl.cert and ssl.key'],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'check that the listener uses TLS'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'set ssl.ca'],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'set ssl.ca'],
  ['INVALID_CA', 'set ssl.ca'],
])('the TLS error %s is final, with the hint to %s', (code, hint) => {
  const cause = tlsError(code);
  expect(tlsFailure(ADDRESS, cause)).toMatchObject({
    code: 'SSL_HANDSHAKE_FAILED',
    message: expect.stringContaining('broker:9093: TLS handshake failed: message'),
    retriable: false,
    hint: expect.stringContaining(hint),
    cause,
  });
});

it('a reset during the TLS handshake is transient, and other socket errors are no TLS errors', () => {
  expect(tlsFailure(ADDRESS, tlsError('ECONNRESET', 'before secure TLS connection'))).toMatchObject({
    code: 'CONNECTION_FAILED',
    retriable: true,
  });
  const others = [
    null,
    new Error('plain'),
    tlsError('ECONNRESET'),
    tlsError('EPIPE', 'TLS'),
    tlsError('X_INVALID_CA'),
    tlsError('INVALID_CAST'),
  ];
  expect(others.map((cause) => tlsFailure(ADDRESS, cause))).toEqual(others.map(() => null));
});

it.each([
  [new SaslError('no', ErrorCode.ILLEGAL_SASL_STATE), 'SECURITY_PROTOCOL_MISMATCH', false],
  [new SaslError('no', ErrorCode.UNSUPPORTED_SASL_MECHANISM), 'UNSUPPORTED_SASL_MECHANISM', false],
  [new SaslError('no'), 'SASL_AUTHENTICATION_FAILED', false],
  [new Error('the token service is down'), 'CONNECTION_FAILED', true],
  [connectionClosed(ADDRESS, null), 'CONNECTION_CLOSED', true],
])('an authentication that ends with "%s" fails with %s', (cause, code, retriable) => {
  expect(authenticationFailed(ADDRESS, cause)).toMatchObject({ code, retriable });
});

it('errors keep their cause, and say whether a retry can help', () => {
  const cause = new Error('reason');
  expect(connectionClosed(ADDRESS, cause)).toMatchObject({ retriable: true, cause });
  expect(malformedResponse(ADDRESS, cause)).toMatchObject({
    retriable: true,
    cause,
    message: expect.stringContaining('9093: reason'),
  });
  expect(requestTimedOut(ADDRESS, 'Fetch', 1.6)).toMatchObject({
    retriable: true,
    message: expect.stringContaining('Fetch within 2 ms'),
  });
  expect(saslRequired(ADDRESS, ['A', 'B'])).toMatchObject({
    retriable: false,
    message: expect.stringContaining('A or B'),
  });
});
