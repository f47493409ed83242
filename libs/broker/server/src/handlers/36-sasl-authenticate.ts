/** SaslAuthenticate 0-2 without a handshake. After a handshake, `SaslAuthenticator` responds. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineFixedResponse } from '../requests/handler.ts';

export const saslAuthenticate = defineFixedResponse(apis.saslAuthenticate, {
  errorCode: ErrorCode.ILLEGAL_SASL_STATE,
  errorMessage: 'No SASL authentication is in progress.',
  authBytes: new Uint8Array(0),
});
