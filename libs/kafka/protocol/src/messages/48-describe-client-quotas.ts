import { defineApi } from '../api.ts';
import { array, boolean, int16, int32, int64, int8, string } from '../schema/field.ts';

export const describeClientQuotas = defineApi({
  key: 48,
  name: 'DescribeClientQuotas',
  versions: '0-1',
  flexible: '1+',
  request: {
    components: array('0+', {
      entityType: string('0+'),
      matchType: int8('0+'),
      match: string('0+', { nullable: '0+' }),
    }),
    strict: boolean('0+'),
  },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('0+'),
    errorMessage: string('0+', { nullable: '0+' }),
    entries: array(
      '0+',
      {
        entity: array('0+', { entityType: string('0+'), entityName: string('0+', { nullable: '0+' }) }),
        // The value is a float64, which has the same size. Seatlog has no quotas, so it never writes one.
        values: array('0+', { key: string('0+'), value: int64('0+') }),
      },
      { nullable: '0+' },
    ),
  },
});
