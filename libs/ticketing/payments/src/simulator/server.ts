/** The HTTP server of the simulated provider: Stripe's API, the challenge page, the settings, health and metrics. */
import { hash, timingSafeEqual } from 'node:crypto';
import { errorMessage, parseJson } from '@seatlog/runtime';
import { ListeningSockets } from '@seatlog/service';
import { fastify, type FastifyError, type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import { z } from 'zod';
import { pageOfBooks } from './books.ts';
import { CHALLENGE_HEADERS, challengePage, returnUrlOf } from './challenge-page.ts';
import type { SimulatorState } from './control.ts';
import { bankEndpoints, endpoints } from './endpoints.ts';
import { StripeApiError } from './objects.ts';
import { simulatorSettingsSchema } from './settings.ts';
import { Simulator, type SimulatorOptions } from './simulator.ts';

const MAX_BODY_BYTES = 16 * 1024;
const REQUEST_TIMEOUT_MS = 10_000;

export interface SimulatorServerOptions extends SimulatorOptions {
  readonly host: string;
  readonly port: number;
  /** Address for browsers. Default: the address at which the shop calls the API. */
  readonly publicUrl?: string | undefined;
}

export interface SimulatorServer {
  readonly url: string;
  readonly simulator: Simulator;
  close(): Promise<void>;
}

type Request = FastifyRequest<{ Params: { id?: string }; Body: string | undefined }>;

export async function serveSimulator(options: SimulatorServerOptions): Promise<SimulatorServer> {
  const simulator = new Simulator(options);
  const server = fastify({
    bodyLimit: MAX_BODY_BYTES,
    requestTimeout: REQUEST_TIMEOUT_MS,
    forceCloseConnections: true,
  });
  server.addHook('onClose', () => simulator.close());
  server.removeAllContentTypeParsers();
  server.addContentTypeParser('*', { parseAs: 'string' }, (_request, text, done) => done(null, text));
  server.setErrorHandler((cause: FastifyError, _request, reply) => {
    const error = cause instanceof StripeApiError ? cause : new StripeApiError(cause.statusCode ?? 500, cause.message);
    return reply.code(error.status).send(error.body);
  });
  server.setNotFoundHandler(({ method, url }) => {
    throw new StripeApiError(404, `The simulated provider has no route ${method} ${url.split('?')[0]}.`);
  });
  for (const path of ['/health/live', '/health/ready']) server.get(path, () => ({ status: 'ok' }));
  server.get('/metrics', () => metricsOf(simulator.state));
  addChallenge(server, simulator);
  await server.register(async (guarded) => {
    requireKey(guarded, options.secret);
    addApi(guarded, simulator, options.publicUrl);
    addSettings(guarded, simulator);
    addBank(guarded, simulator);
  });
  // A spike opens one connection for each request that waits.
  const sockets = new ListeningSockets();
  const close = async (): Promise<void> => void (await Promise.all([sockets.close(), server.close()]));
  try {
    return { url: await sockets.listen(server, { host: options.host, port: options.port }), simulator, close };
  } catch (error) {
    await close();
    throw error;
  }
}

function requireKey(server: FastifyInstance, secret: string): void {
  const expected = hash('sha256', `Bearer ${secret}`, 'buffer');
  server.addHook('onRequest', ({ headers }, _reply, done) => {
    if (timingSafeEqual(hash('sha256', headers.authorization ?? '', 'buffer'), expected)) return done();
    done(new StripeApiError(401, 'Send PAYMENT_SIMULATOR_SECRET in the header Authorization: Bearer.'));
  });
}

function addApi(server: FastifyInstance, simulator: Simulator, publicUrl: string | undefined): void {
  for (const [route, endpoint] of Object.entries(endpoints)) {
    const [method = '', path = ''] = route.split(' ');
    const handler = async ({ url, body = '', params, headers }: Request, reply: FastifyReply) => {
      const isChange = method === 'POST';
      const response = await simulator.handle(endpoint, {
        parameters: new URLSearchParams(isChange ? body : url.split('?')[1]),
        id: params.id ?? '',
        publicUrl: publicUrl ?? `http://${headers.host}`,
        change: isChange ? { key: headers['idempotency-key']?.toString(), url, body } : null,
      });
      if (response === null) return void reply.hijack().raw.destroy();
      const { status, headers: responseHeaders = {}, body: json } = response;
      return reply.code(status).headers(responseHeaders).type('application/json').send(json);
    };
    server.route({ method, url: path, handler });
  }
}

function addChallenge(server: FastifyInstance, simulator: Simulator): void {
  const handler = ({ params, body }: Request, reply: FastifyReply) => {
    const outcome = new URLSearchParams(body).get('outcome');
    const payment = simulator.challenge(params.id ?? '', outcome === 'pass' || outcome === 'fail' ? outcome : null);
    const returnUrl = payment === null || payment.status === 'requires_action' ? null : returnUrlOf(payment);
    if (returnUrl !== null) return reply.redirect(returnUrl, 303);
    return reply
      .code(payment === null ? 404 : 200)
      .headers(CHALLENGE_HEADERS)
      .send(challengePage(payment));
  };
  server.route({ method: ['GET', 'POST'], url: '/challenge/:id', handler });
}

function addBank(server: FastifyInstance, simulator: Simulator): void {
  server.get('/simulator/payments', ({ url }) => {
    const call = { parameters: new URLSearchParams(url.split('?')[1]), id: '', publicUrl: '' };
    return simulator.actAsBank(
      (account, { parameters }) => pageOfBooks(account, parameters.get('starting_after')),
      call,
    );
  });
  for (const [path, endpoint] of Object.entries(bankEndpoints)) {
    server.post(path, ({ body, params }: Request) =>
      simulator.actAsBank(endpoint, { parameters: new URLSearchParams(body), id: params.id ?? '', publicUrl: '' }),
    );
  }
}

function addSettings(server: FastifyInstance, simulator: Simulator): void {
  server.get('/simulator', () => simulator.state);
  server.patch('/simulator', ({ body = '' }: Request) => {
    try {
      simulator.configure(simulatorSettingsSchema.parse(parseJson(body, 'The body is not valid JSON')));
    } catch (error) {
      throw new StripeApiError(400, error instanceof z.ZodError ? z.prettifyError(error) : errorMessage(error));
    }
    return simulator.state;
  });
}

function metricsOf({ requests, undeliveredWebhooks }: SimulatorState): string {
  return [
    '# HELP payment_simulator_requests_total Requests to the API, by outcome.',
    '# TYPE payment_simulator_requests_total counter',
    ...Object.entries(requests).map(([name, count]) => `payment_simulator_requests_total{outcome="${name}"} ${count}`),
    '# HELP payment_simulator_undelivered_webhooks Webhooks that the shop has not accepted yet.',
    '# TYPE payment_simulator_undelivered_webhooks gauge',
    `payment_simulator_undelivered_webhooks ${undeliveredWebhooks}\n`,
  ].join('\n');
}
