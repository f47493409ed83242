import { expect, it, vi } from 'vitest';
import { chooseSampler, hasServiceName } from './tracing-settings.ts';

const DEFAULT = 'parentbased_always_off';

it.each([
  ['', '', DEFAULT, null],
  ['ALWAYS_OFF', '', 'always_off', null],
  ['always_on', 'unused', 'always_on', null],
  ['ParentBased_TraceIdRatio', '0.01', 'parentbased_traceidratio', null],
  ['traceidratio', '0', 'traceidratio', null],
  ['traceidratio', '', 'traceidratio', null],
  ['parentbased_traceid_ratio', '0.01', DEFAULT, 'OTEL_TRACES_SAMPLER=parentbased_traceid_ratio'],
  ['traceidratio', '1%', DEFAULT, 'OTEL_TRACES_SAMPLER_ARG=1%'],
  ['traceidratio', '0,01', DEFAULT, 'OTEL_TRACES_SAMPLER_ARG=0,01'],
  ['traceidratio', '10', DEFAULT, 'OTEL_TRACES_SAMPLER_ARG=10'],
  ['traceidratio', '-1', DEFAULT, 'OTEL_TRACES_SAMPLER_ARG=-1'],
])('the sampler "%s" with the argument "%s" selects %s', (sampler, argument, chosen, named) => {
  const warn = vi.fn<(...details: unknown[]) => void>();
  expect(chooseSampler({ OTEL_TRACES_SAMPLER: sampler, OTEL_TRACES_SAMPLER_ARG: argument }, { warn })).toBe(chosen);
  expect(warn.mock.calls.map(([, message]) => message)).toEqual(named === null ? [] : [expect.stringContaining(named)]);
});

it.each([
  [{ OTEL_SERVICE_NAME: 'shop' }, true],
  [{ OTEL_RESOURCE_ATTRIBUTES: 'team=tickets, service.name=shop' }, true],
  [{ OTEL_RESOURCE_ATTRIBUTES: 'service.namespace=shop,peer.service.name=bank' }, false],
  [{ OTEL_SERVICE_NAME: '', OTEL_RESOURCE_ATTRIBUTES: 'service.name=' }, false],
])('%j names the service: %s', (env, isNamed) => expect(hasServiceName(env)).toBe(isNamed));
