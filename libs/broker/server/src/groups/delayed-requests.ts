/** Callbacks of the group requests that wait for a response, by the coordinator's request token. */
import type { GroupResponse, GroupResponseTo, RequestToken } from '@seatlog/group-coordinator';

export class DelayedRequests {
  #nextToken = 1;
  readonly #waiting = new Map<RequestToken, (response: GroupResponse) => void>();

  add<T extends GroupResponse['type']>(type: T, respond: (response: GroupResponseTo<T>) => void): RequestToken {
    const token = this.#nextToken++;
    this.#waiting.set(token, (response) => {
      if (!isOfType(response, type)) throw new Error(`a ${type} request got a ${response.type} response`);
      respond(response);
    });
    return token;
  }

  respond(token: RequestToken, response: GroupResponse): void {
    const respond = this.#waiting.get(token);
    if (respond === undefined) throw new Error(`no delayed request has the token ${token}`);
    this.#waiting.delete(token);
    respond(response);
  }
}

export function isOfType<T extends GroupResponse['type']>(
  response: GroupResponse,
  type: T,
): response is GroupResponseTo<T> {
  return response.type === type;
}
