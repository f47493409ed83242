import { scanRequestSchema } from '@seatlog/contracts';
import { expect, it } from 'vitest';
import { describeIssues } from './invalid-fields.ts';

it.each([
  [
    'email',
    'must be one address, such as anna@example.org',
    'The email address must be one address, such as anna@example.org.',
  ],
  ['', 'This is not the id of an order', 'This is not the id of an order.'],
  ['perSecond', 'Too big: expected number to be <=5000', 'The field “per second” must be at most 5000.'],
  ['seats', 'Too small: expected array to have >=1 items', 'The field “seats” must not be empty.'],
  ['seats.0', 'Invalid UUID', 'The field “seats” is not valid.'],
  ['partitions', 'Invalid input: expected int, received number', 'The field “partitions” must be a whole number.'],
])('describes the field "%s" with "%s"', (field, message, expected) => {
  expect(describeIssues([{ field, message }])).toBe(expected);
});

it('rewords the messages that the schemas really have', () => {
  const issues = scanRequestSchema.safeParse({ scanId: '?', gate: 'x'.repeat(41) }).error?.issues ?? [];
  expect(describeIssues(issues.map(({ path, message }) => ({ field: path.join('.'), message })))).toBe(
    'The field “code” is missing. The field “scan id” is not valid. The field “gate” must have at most 40 characters.',
  );
});
