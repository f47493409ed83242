import { describe, expect, it } from 'vitest';
import { isScalar, parseDocument } from 'yaml';
import { readCompose, readText, servicesOf } from './compose-file.ts';

const services = servicesOf(readCompose('docker-compose.yml'));
const overlay = parseDocument(readText('infra/kafka/compose.yml'));

function isReset(...keys: string[]): boolean {
  const node = overlay.getIn(['services', ...keys], true);
  return isScalar(node) && node.tag === '!reset';
}

describe('the Compose overlay for Apache Kafka', () => {
  it('builds no broker', () => {
    const builders = services.filter(([name, { build }]) => build !== undefined && !isReset(name, 'build'));
    expect(builders.map(([, { build }]) => build?.target)).toEqual(['ticketing']);
  });

  it('removes every address of an HTTP listener of a broker, because Kafka has none', () => {
    const variables = services.flatMap(([name, { environment = {} }]) =>
      Object.entries(environment).flatMap(([key, value]) =>
        value?.includes('http://broker-') ? [[name, key] as const] : [],
      ),
    );
    expect(variables).not.toEqual([]);
    expect(variables.filter(([name, key]) => !isReset(name, 'environment', key))).toEqual([]);
  });
});
