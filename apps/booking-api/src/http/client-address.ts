/** `@ClientAddress()` passes the address of the client to a route parameter. An IPv6 address is reduced to its network. */
import { randomUUID } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { BlockList, isIP, isIPv6 } from 'node:net';
import { createParamDecorator, Inject, Injectable, Optional, type PipeTransform } from '@nestjs/common';
import { BookingProblem, requestFingerprint } from '@seatlog/booking';
import { bareValue } from '@seatlog/runtime';
import { hasBearerSecret } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyRequest } from 'fastify';
import type { Configuration } from '../configuration.ts';

interface Source {
  /** undefined once the client has reset the connection. */
  readonly ip: string | undefined;
  readonly headers: IncomingHttpHeaders;
}

/** Is told the address of each request, in the modules that provide it. */
export abstract class AddressObserver {
  abstract observe(address: string, headers: IncomingHttpHeaders): void;
}

/** Private, shared, loopback and link-local networks. No buyer reaches a shop from one of them over the internet. */
const INTERNAL = new BlockList();
for (const network of [
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '::1/128',
  'fc00::/7',
  'fe80::/10',
]) {
  const [start = '', bits] = network.split('/');
  INTERNAL.addSubnet(start, Number(bits), isIPv6(start) ? 'ipv6' : 'ipv4');
}

const RequestSource = createParamDecorator(
  (_data, context): Source => context.switchToHttp().getRequest<FastifyRequest>(),
);

@Injectable()
export class AddressPipe implements PipeTransform<Source, string> {
  constructor(
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'CLIENT_ADDRESS_HEADER' | 'OPERATOR_SECRET' | 'PUBLIC_SHOP'>,
    @Optional() @Inject(AddressObserver) private readonly observer?: AddressObserver,
  ) {}

  transform({ ip, headers }: Source): string {
    const { CLIENT_ADDRESS_HEADER: header, OPERATOR_SECRET: secret, PUBLIC_SHOP: isPublic } = this.configuration;
    const sent = headers['x-operator-secret'];
    // All buyers of a load test come from one address. With the secret, each session counts as an address of its own.
    if (sent !== undefined && hasBearerSecret(`Bearer ${String(sent)}`, secret))
      return requestFingerprint([headers.authorization ?? headers.cookie ?? '']);
    const forwarded = header === undefined ? undefined : headers[header];
    // Clients can send the header too. The proxy appends the address that it sees.
    const address = (forwarded !== undefined && lastAddress(forwarded.toString())) || ip;
    // Nobody waits for the response, and a request without an address would evade the limits.
    if (address === undefined) throw new BookingProblem('REQUEST_TIMEOUT', 'The connection is closed');
    const network = toNetwork(address);
    this.observer?.observe(network, headers);
    // An internal address is that of a load balancer or a node, behind which all buyers would share one limit. The earlier
    // entries of the header prove nothing, so the request gets an address of its own, and only its session limits it.
    return (isPublic || forwarded !== undefined) && !isOnInternet(address) ? randomUUID() : network;
  }
}

function isOnInternet(address: string): boolean {
  const version = isIP(address);
  return version !== 0 && !INTERNAL.check(address, version === 6 ? 'ipv6' : 'ipv4');
}

export const ClientAddress = (): ParameterDecorator => RequestSource(AddressPipe);

/** Returns the last address of a header such as `X-Forwarded-For` or `Forwarded` (RFC 7239), without its port. */
export function lastAddress(header: string): string {
  const last = header.split(',').findLast((entry) => entry.trim() !== '') ?? '';
  const parameter = last.split(';').find((part) => /^\s*for=/i.test(part));
  const address = bareValue(parameter?.slice(parameter.indexOf('=') + 1) ?? last);
  if (isIP(address) !== 0) return address;
  // CloudFront appends the port to an IPv6 address without brackets.
  const host = address.replace(/:\w+$/, '').replace(/^\[(.*)\]$/, '$1');
  return isIP(host) === 0 ? address : host;
}

/** A client usually has a whole IPv6 network of 64 bits. */
export function toNetwork(address: string): string {
  if (address.includes('.') || !isIPv6(address)) return address.replace(/^::ffff:/i, '');
  const [start = [], end = []] = address.split('::').map((part) => part.split(':').filter((group) => group !== ''));
  const zeros = Array.from({ length: 8 - start.length - end.length }, () => '0');
  const groups = [...start, ...zeros, ...end].slice(0, 4).map((group) => Number.parseInt(group, 16).toString(16));
  return `${groups.join(':')}::/64`;
}
