/** DescribeClientQuotas 0-1: there are no quotas. `kafka-configs` asks for them before it lists SCRAM credentials. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

export const describeClientQuotas = defineHandler(apis.describeClientQuotas, () => (_request, _context, respond) => {
  respond({ throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, entries: [] });
});
