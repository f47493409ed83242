import type { BrokerConfig } from '../config/broker-config.ts';
import { parseEndpoint } from '../config/listener.ts';
import type { Logger } from '../logger.ts';
import type { HttpAddress } from '../node-options.ts';
import { type HttpHandlers, HttpEndpoints } from './http-endpoints.ts';

export interface NodeHttp {
  readonly address: HttpAddress;
  close(): void;
}

export async function listenHttp(
  { values }: BrokerConfig,
  handlers: HttpHandlers,
  log: Logger,
): Promise<NodeHttp | null> {
  const text = values['seatlog.http.listener'];
  if (text === '') return null;
  const endpoints = new HttpEndpoints(handlers, log);
  const address = await endpoints.listen(parseEndpoint('seatlog.http.listener', text));
  return { address, close: () => endpoints.close() };
}
