/**
 * A handler with enhancers must say whether they apply, because no default is right. A guard that is left out lets every
 * record pass. One that was written for HTTP refuses every record, which `onFailure` may then drop.
 */
import { applicationConfigOf, type HandlerMethod, hasEnhancers } from './enhancer-lookup.ts';
import { skipsPlainRecord } from './enhancer-warnings.ts';

/** For a handler without the option `enhancers`. Throws if it has enhancers, or if a global one could refuse a record. */
export function requireNoEnhancers(method: HandlerMethod): void {
  const handler = `${method.type.name}.${method.name}`;
  const [global] = globalChecksOf(method);
  if (global !== undefined) {
    throw new Error(
      `${handler} would run without the global ${global}: set enhancers to 'all' to apply it, to true to apply only those of the method and its class, or to false to apply none`,
    );
  }
  if (hasEnhancers(method)) {
    throw new Error(
      `${handler} would run without its guards, interceptors, pipes and filters: set enhancers to true to apply them, or to false if they are only for HTTP`,
    );
  }
}

/** Names the global guards and pipes. Global interceptors and filters do not decide which records a method gets. */
function globalChecksOf(method: HandlerMethod): string[] {
  const config = applicationConfigOf(method);
  const pipes = config.getGlobalPipes().filter((pipe) => !skipsPlainRecord(pipe));
  return [
    ...config.getGlobalGuards().map((guard) => `guard ${guard.constructor.name}`),
    ...config.getGlobalRequestGuards().map(({ metatype }) => `guard ${metatype?.name}`),
    ...pipes.map((pipe) => `pipe ${pipe.constructor.name}`),
    ...config.getGlobalRequestPipes().map(({ metatype }) => `pipe ${metatype?.name}`),
  ];
}
