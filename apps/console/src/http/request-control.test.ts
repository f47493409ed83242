import { expect, it } from 'vitest';
import { requestControl } from './request-control.ts';

it('refuses a deeply nested body before it sends anything', async () => {
  const body: unknown = JSON.parse('['.repeat(7000) + ']'.repeat(7000));
  await expect(requestControl('The lab', new URL('data:,'), '', { method: 'POST', body })).rejects.toMatchObject({
    status: 400,
    message: 'The body is nested more than 32 levels deep.',
  });
});
