import { Socket } from 'node:net';

interface MarkableSocket {
  setTypeOfService(this: void, value: number): unknown;
}

/**
 * In some releases of Node.js, such as 26.4.0, `fetch` sets the type of service of each socket. macOS refuses
 * that for a socket that its server has reset, and no caller can catch the error. Call this once in a program that fetches.
 */
export function ignoreTypeOfServiceErrors(prototype = Socket.prototype as MarkableSocket): void {
  const { setTypeOfService } = prototype;
  prototype.setTypeOfService = function (this: unknown, value: number): unknown {
    try {
      return Reflect.apply(setTypeOfService, this, [value]);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).syscall !== 'setTypeOfService') throw error;
      return this;
    }
  };
}
