import { expect, it } from 'vitest';
import { ignoreTypeOfServiceErrors } from './type-of-service.ts';

it('ignores that the system refuses a type of service, but not an invalid value', () => {
  const refusal = Object.assign(new Error('EINVAL'), { syscall: 'setTypeOfService' });
  const socket = {
    setTypeOfService(value: number): unknown {
      throw value < 0 ? new RangeError('negative') : refusal;
    },
  };
  ignoreTypeOfServiceErrors(socket);
  expect(socket.setTypeOfService(0)).toBe(socket);
  expect(() => socket.setTypeOfService(-1)).toThrow(RangeError);
});
