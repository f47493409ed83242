import { ErrorCode } from '@seatlog/kafka-protocol';

/** Returns whether the response or any of its results has an error that `isMatch` selects, by default any error. */
export function hasError(
  response: object,
  isMatch = (errorCode: unknown): boolean => errorCode !== ErrorCode.NONE,
): boolean {
  if ('errorCode' in response && isMatch(response.errorCode)) return true;
  const results = Object.values(response).filter((value) => Array.isArray(value));
  return results.flat().some((result) => typeof result === 'object' && result !== null && hasError(result, isMatch));
}
