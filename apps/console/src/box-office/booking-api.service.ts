import { Inject, Injectable, ServiceUnavailableException } from '@nestjs/common';
import type { Admission, AdmissionChange, IssueRequest, OrderLink, Problem, ShopAdmission } from '@seatlog/contracts';
import { errorMessage, peerTimeout } from '@seatlog/runtime';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { ProblemException } from '../http/problem.filter.ts';

const TIMEOUT_MS = 15_000;

/** Client of the booking API's routes for operators. Their problems are passed on to the client of the console. */
@Injectable()
export class BookingApi {
  constructor(
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'BOOKING_API_URL' | 'OPERATOR_SECRET' | 'SHOP_URL'>,
  ) {}

  issue(eventId: string, request: IssueRequest): Promise<OrderLink> {
    return this.#requestLink(`/events/${eventId}/issued-orders`, { method: 'POST', body: JSON.stringify(request) });
  }

  linkOf(orderId: string): Promise<OrderLink> {
    return this.#requestLink(`/orders/${orderId}/token`, {});
  }

  /** Without a change, only reads it. */
  admission(eventId: string, change?: AdmissionChange): Promise<Admission> {
    return this.#request(`/events/${eventId}/admission`, changing(change));
  }

  shopAdmission(change?: AdmissionChange): Promise<ShopAdmission> {
    return this.#request('/admission', changing(change));
  }

  async #requestLink(path: string, request: RequestInit): Promise<OrderLink> {
    const { orderId, token } = await this.#request<{ orderId: string; token: string }>(path, request);
    return { orderId, url: new URL(`/tickets/${token}`, this.configuration.SHOP_URL).href };
  }

  async #request<Body>(path: string, request: RequestInit): Promise<Body> {
    const { SHOP_URL, BOOKING_API_URL = SHOP_URL, OPERATOR_SECRET = '' } = this.configuration;
    const headers = { authorization: `Bearer ${OPERATOR_SECRET}`, 'content-type': 'application/json' };
    const { status, body } = await fetch(new URL(path, BOOKING_API_URL), {
      ...request,
      headers,
      signal: peerTimeout(TIMEOUT_MS),
    })
      .then(async (response) => ({ status: response.status, body: await response.json() }))
      .catch((cause: unknown) => {
        const message = `The booking API does not respond at ${BOOKING_API_URL}: ${errorMessage(cause)}. Try again, or check BOOKING_API_URL.`;
        throw new ServiceUnavailableException(message, { cause });
      });
    if (status >= 300) throw new ProblemException(status, body as Problem);
    return body as Body;
  }
}

function changing(change: AdmissionChange | undefined): RequestInit {
  return change ? { method: 'POST', body: JSON.stringify(change) } : {};
}
