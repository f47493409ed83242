import { problems } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, describe, expect, it } from 'vitest';
import { apiFixture } from '../testing/api-fixture.ts';

interface Operation {
  readonly responses: Readonly<
    Record<string, { readonly description: string; readonly content?: Record<string, { schema: unknown }> }>
  >;
  readonly requestBody?: unknown;
}

describe('OpenAPI documentation', () => {
  const fixture = fixtureOfSuite(apiFixture);
  let paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  let schemas: Readonly<Record<string, unknown>>;
  beforeAll(async () => {
    const document = (await fixture.app.inject({ method: 'GET', url: '/docs-json' })).json();
    paths = document.paths;
    schemas = document.components.schemas;
  });

  it('is available at /docs', async () => {
    const page = await fixture.app.inject({ method: 'GET', url: '/docs' });
    expect(page.statusCode).toBe(200);
    expect(page.headers['content-type']).toContain('text/html');
    const script = await fixture.app.inject({ method: 'GET', url: '/docs/swagger-ui-bundle.js' });
    expect(script.statusCode).toBe(200);
  });

  it('contains every route with its schemas', () => {
    const routes = Object.entries(paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method} ${path}`),
    );
    expect(routes.toSorted()).toEqual([
      'delete /events/{id}/challenges/{orderId}',
      'delete /reservations/{token}',
      'delete /waiting-room/{id}/place',
      'get /events',
      'get /events/{id}',
      'get /events/{id}/basket',
      'get /events/{id}/logo',
      'get /events/{id}/seats',
      'get /reservations',
      'get /reservations/{token}',
      'get /reservations/{token}/tickets',
      'get /reservations/{token}/timeline',
      'get /waiting-room/{id}',
      'post /door/events/{id}/scans',
      'post /events/{id}/basket/best',
      'post /events/{id}/basket/extension',
      'post /events/{id}/challenges/{orderId}',
      'post /events/{id}/reservations',
      'post /reservations/{token}/returns',
      'post /session',
      'post /ticket-links',
      'post /waiting-room/{id}/place/renewal',
      'put /events/{id}/basket',
      'put /waiting-room/{id}/place',
    ]);
    expect(Object.keys(schemas)).toEqual(
      expect.arrayContaining(['ReservationRequest', 'AcceptedReservation', 'ReservationStatus', 'SeatList', 'Problem']),
    );
    expect(JSON.stringify(paths['/events/{id}/reservations']?.['post']?.requestBody)).toContain('ReservationRequest');
  });

  it('describes the body of every response, and of every request that has one', () => {
    const operations = Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => ({ route: `${method} ${path}`, ...operation })),
    );
    for (const { route, responses } of operations) {
      for (const [status, { content }] of Object.entries(responses)) {
        if (status === '204' || status === '304' || (status === '200' && route.endsWith('/logo'))) continue;
        const type = Number(status) < 400 ? 'application/json' : 'application/problem+json';
        expect(content?.[type]?.schema, `${route} ${status}`).toHaveProperty('$ref');
      }
    }
    expect(
      operations
        .filter(({ requestBody }) => requestBody !== undefined)
        .map(({ route }) => route)
        .toSorted(),
    ).toEqual([
      'post /door/events/{id}/scans',
      'post /events/{id}/basket/best',
      'post /events/{id}/basket/extension',
      'post /events/{id}/reservations',
      'post /reservations/{token}/returns',
      'post /ticket-links',
      'put /events/{id}/basket',
    ]);
  });

  it('lists every problem under its status', () => {
    const documented = new Set<string>();
    for (const operation of Object.values(paths).flatMap((methods) => Object.values(methods))) {
      for (const [status, { description }] of Object.entries(operation.responses)) {
        for (const [, code = ''] of description.matchAll(/`([A-Z_]+)`:/g)) {
          documented.add(`${status} ${code}`);
        }
      }
    }
    const expected = Object.entries(problems)
      .filter(([code]) => !['INTERNAL', 'METHOD_NOT_ALLOWED', 'OPERATOR_REQUIRED'].includes(code))
      .map(([code, { status }]) => `${status} ${code}`);
    expect([...documented].toSorted()).toEqual(expected.toSorted());
  });
});
