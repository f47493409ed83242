// @module-tag kubectl
import { spawnSync } from 'node:child_process';
import { shopServices } from '@seatlog/contracts';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readText, repository } from '../repository/compose-file.ts';
import { controllerRoutes, shopRoutes } from '../compatibility/surface/routes.ts';
import { type Manifest, Overlay } from './manifests.ts';

interface Ingress {
  rules: [
    { host: string; http: { paths: { path: string; pathType: string; backend: { service: { name: string } } }[] } },
  ];
}

const NOT_SERVICES = ['gateway', 'provision', 'seatlog'];
const WITH_TWO_PODS = ['booking-api', 'reservation-worker', 'seat-projector', 'outbox-relay', 'fulfilment'];
const rendered = new Map();
const render = (folder: string): Promise<Overlay> =>
  rendered.get(folder) ?? rendered.set(folder, Overlay.render(folder)).get(folder);
const namesOf = (objects: readonly Manifest[]) => objects.map(({ metadata }) => metadata.name);

describe.each(['.', 'trial', 'public'])('the overlay %s', (folder) => {
  it('runs the services of the table, and leaves their number of pods to the operator', async () => {
    const overlay = await render(folder);
    const services = overlay.all('Deployment').filter(({ metadata }) => !NOT_SERVICES.includes(metadata.name));
    expect(new Set(namesOf(services))).toEqual(new Set(shopServices.map(({ name }) => name)));
    for (const { metadata, spec } of services) {
      expect(overlay.containerOf(metadata.name).command?.at(-1)).toContain(`apps/${metadata.name}/`);
      expect(spec).toMatchObject({ selector: { matchLabels: { 'app.kubernetes.io/name': metadata.name } } });
      expect(spec.replicas).toBe(metadata.name === 'payment-simulator' ? 1 : undefined);
    }
  });

  it('lets no job of the sale depend on one node or zone', async () => {
    const overlay = await render(folder);
    const specOf = (name: string) => overlay.all('Deployment').find(({ metadata }) => metadata.name === name)?.spec;
    expect(overlay.all('Role')[0]).toHaveProperty('rules.1.resourceNames', WITH_TWO_PODS);
    expect(specOf('provision')).toMatchObject({ strategy: { type: 'RollingUpdate' } });
    expect(specOf('provision')).toHaveProperty('template.spec.tolerations.0.tolerationSeconds', 10);
    const matchLabelKeys = ['app.kubernetes.io/name', 'pod-template-hash'];
    const inZones = [{ podAffinityTerm: { topologyKey: 'topology.kubernetes.io/zone', matchLabelKeys } }];
    for (const name of WITH_TWO_PODS) {
      expect(specOf(name)?.template.spec).toMatchObject({
        dnsConfig: { options: expect.arrayContaining([{ name: 'timeout', value: '1' }]) },
        topologySpreadConstraints: [{ topologyKey: 'kubernetes.io/hostname', maxSkew: 1, matchLabelKeys }],
        affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: inZones } },
      });
    }
  });

  it('has no job, which `apply` cannot change, no secret, and no image without a version', async () => {
    const overlay = await render(folder);
    expect(overlay.all('Job', 'Secret')).toEqual([]);
    const images = JSON.stringify(overlay.objects).match(/(?<="image":")[^"]+/g);
    expect(images?.filter((image) => !/:\d/.test(image))).toEqual([]);
  });

  it('lets the two pods of fulfilment leave half of the rate limit to new orders', async () => {
    expect((await render(folder)).settings).toMatchObject({ PAYMENT_SETTLEMENT_PERCENT: '25' });
  });

  it('protects the console, whatever the config map says', async () => {
    expect((await render(folder)).containerOf('console').env).toContainEqual({
      name: 'PROTECT_CONSOLE',
      value: 'true',
    });
  });

  it('keeps the Pod Security level `restricted`', async () => {
    const overlay = await render(folder);
    const jobs = overlay.all<{ jobTemplate: Manifest }>('CronJob').map(({ spec }) => spec.jobTemplate);
    for (const { spec } of [...overlay.all('Deployment', 'StatefulSet'), ...jobs]) {
      const { securityContext, containers, initContainers = [] } = spec.template.spec;
      expect(securityContext).toMatchObject({ runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } });
      for (const { securityContext: own } of [...containers, ...initContainers]) {
        expect(own).toMatchObject({ allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } });
      }
    }
  });
});

it('a trial needs only the secret that it generates, and leaves one of two cores to the cluster', async () => {
  const workloads = (await render('trial')).all('Deployment', 'StatefulSet');
  const containers = workloads.flatMap(({ metadata, spec }) => {
    const pods = spec.replicas ?? (WITH_TWO_PODS.includes(metadata.name) ? 2 : 1);
    return Array.from({ length: pods }, () => spec.template.spec.containers[0]);
  });
  const references = containers.flatMap(({ env = [] }) =>
    env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []),
  );
  expect(new Set(references.flatMap(({ name, optional }) => (optional ? [] : name)))).toEqual(new Set(['ticketing']));
  expect(containers.reduce((sum, { resources }) => sum + Number.parseInt(resources.requests.cpu, 10), 0)).toBeLessThan(
    1000,
  );
});

it("a trial uses no name of a broker that could be a public domain, and follows an overlay's namespace", async () => {
  const overlay = await render('trial');
  const configured = overlay
    .all('ConfigMap')
    .flatMap(({ metadata, data = {} }) =>
      Object.keys(data).flatMap((key) => (/\.broker\b/.test(data[key]!) ? { map: metadata.name, key } : [])),
    );
  for (const { metadata, spec } of overlay.all('Deployment', 'StatefulSet')) {
    if (['gateway', 'payment-simulator', 'postgres', 'redis'].includes(metadata.name)) continue;
    const [container] = spec.template.spec.containers;
    const [text, names] = [JSON.stringify(container), container.env?.map(({ name }) => name) ?? []];
    expect(text).not.toMatch(/\.broker(?!\.\$\(?POD_NAMESPACE\)?\.svc:)/);
    // Kubernetes fills in only the variables that stand earlier in the list.
    const later = names.slice(names.indexOf('POD_NAMESPACE') + 1);
    expect(later).toEqual(
      expect.arrayContaining(configured.flatMap(({ map, key }) => (text.includes(map) ? key : []))),
    );
  }
});

it('a public shop publishes the routes of buyers under one name, and none that the Caddyfile hides', async () => {
  const overlay = await render('public');
  const [{ host, http }] = overlay.all<Ingress>('Ingress')[0]!.spec.rules;
  const serviceOf = (url: string) =>
    http.paths
      .filter(({ path, pathType }) => url === path || (pathType === 'Prefix' && url.startsWith(`${path}/`)))
      .toSorted((one, other) => other.path.length - one.path.length)[0]?.backend.service.name;
  const routes = [...shopRoutes(), ...controllerRoutes('booking-api')].map(([route]) => /\/[^`]*/.exec(route!)![0]);
  const pages = ['/', '/hall/hamlet', '/tickets/token', '/door', '/assets/index.js', '/shop.json', '/docs'];
  const unpublished = [...routes, ...pages].filter((url) => serviceOf(url) !== 'booking-api');
  expect(new Set(unpublished)).toEqual(new Set(['/lab/switches', '/lab/switches/process']));
  expect(['/metrics', '/health', '/health/ready', '/v1/payment_intents'].map(serviceOf).filter(Boolean)).toEqual([]);
  expect(['/halls/hamlet/stream', '/halls/rebuild'].map(serviceOf)).toEqual(['seat-projector', 'booking-api']);
  const url = `https://${host}`;
  expect(overlay.settings).toMatchObject({
    PUBLIC_SHOP: 'true',
    SEED_DEMO_EVENT: 'false',
    CLIENT_ADDRESS_HEADER: '',
    SHOP_URL: url,
    MAP_URL: url,
  });
});

it("a public shop keeps the links to tickets out of the ingress controller's log", async () => {
  expect((await render('public')).all('Ingress')[0]).toHaveProperty('metadata.annotations', {
    'nginx.ingress.kubernetes.io/enable-access-log': 'false',
    'traefik.ingress.kubernetes.io/router.observability.accesslogs': 'false',
  });
});

it('Traefik keeps as many connections to a pod as Caddy does, and as long', () => {
  const [transport] = parseAllDocuments(readText('infra/kubernetes/public/traefik.yaml'));
  const { maxIdleConnsPerHost, forwardingTimeouts } = transport!.toJS().spec;
  expect(readText('infra/public/Caddyfile')).toContain(`keepalive_idle_conns_per_host ${maxIdleConnsPerHost}\n`);
  expect(readText('infra/public/Caddyfile')).toContain(`keepalive ${forwardingTimeouts.idleConnTimeout}\n`);
});

it('Git ignores the keys and secrets that the manual writes', () => {
  const names = readText('docs/kubernetes.md').match(/\b(\w+\.(key|env|dump)|node\.pem|token-secret)\b/g) ?? [];
  const files = [...new Set(names)];
  expect(files).toEqual(expect.arrayContaining(['ca.key', 'node.pem', 'shop.env']));
  const { stdout } = spawnSync('git', ['check-ignore', ...files], { cwd: repository, encoding: 'utf8' });
  expect(stdout.trim().split('\n')).toEqual(files);
});
