import { wipeDataDirectory } from '@seatlog/local-stack';
import type { Subject, SubjectContext } from './subject.ts';

/** Returns a subject whose trials start and stop their own processes, in an empty data directory. */
export function scriptSubject({ dataDirectory }: SubjectContext, start: Subject['prepare']): Subject {
  return {
    prepare(settings, seed) {
      wipeDataDirectory(dataDirectory);
      return start(settings, seed);
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}
