import { BadRequestException, HttpException, ServiceUnavailableException } from '@nestjs/common';
import { errorMessage, peerTimeout } from '@seatlog/runtime';

const TIMEOUT_MS = 15_000;
/** `JSON.stringify` is recursive, and overflows the stack at a few thousand levels. */
const MAX_DEPTH = 32;

export interface ControlRequest {
  readonly method?: string;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Replaces the timeout. */
  readonly signal?: AbortSignal;
}

/** Sends a request to the stage or the lab. Their errors are passed on to the client of the console. */
export async function requestControl(name: string, url: URL, key: string, request: ControlRequest): Promise<Response> {
  const { method = 'GET', body = {}, signal = peerTimeout(TIMEOUT_MS) } = request;
  if (isDeeperThan(body, MAX_DEPTH))
    throw new BadRequestException(`The body is nested more than ${MAX_DEPTH} levels deep.`);
  const response = await fetch(url, {
    method,
    headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
    body: method === 'GET' || method === 'HEAD' ? null : JSON.stringify(body),
    signal,
  }).catch((cause: unknown) => {
    throw new ServiceUnavailableException(`${name} does not respond: ${errorMessage(cause)}.`, { cause });
  });
  if (response.ok) return response;
  const { detail = response.statusText } = (await response.json()) as { detail?: string };
  throw new HttpException(detail, response.status);
}

function isDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some((child) => isDeeperThan(child, levels - 1));
}
