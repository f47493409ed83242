/** SaslHandshake 0-1 on a listener without SASL. On other listeners, `SaslAuthenticator` responds. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineFixedResponse } from '../requests/handler.ts';

export const saslHandshake = defineFixedResponse(apis.saslHandshake, {
  errorCode: ErrorCode.ILLEGAL_SASL_STATE,
  mechanisms: [],
});
