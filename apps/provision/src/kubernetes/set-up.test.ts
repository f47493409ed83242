import { expect, it } from 'vitest';
import type { KubernetesApi } from './kubernetes-api.ts';
import { setFirstReplicas } from './first-replicas.ts';
import { ensureLogin, ensureTrialSecret } from './secrets.ts';

interface Resource {
  metadata?: object;
  spec?: { replicas: number };
  data?: Record<string, string>;
  stringData?: Record<string, string>;
}

function cluster(objects: Record<string, Resource>) {
  const api = async (method: string, path: string, { metadata, spec, stringData = {} }: Resource = {}) => {
    if (method === 'GET') return objects[path] ?? null;
    if (path.endsWith('/scale')) return Object.assign(objects[path.replace('/scale', '')] ?? {}, { spec });
    const data = Object.entries(stringData).map(([key, value]) => [key, btoa(value)]);
    const name = method === 'POST' ? `secrets/${(metadata as { name: string }).name}` : path;
    objects[name] = { data: { ...objects[name]?.data, ...Object.fromEntries(data) } };
    return objects[name];
  };
  return { api: api as KubernetesApi, objects };
}

it.for<[string, number, string, object, number]>([
  ['has the default', 1, 'kubectl-client-side-apply', {}, 2],
  ['was scaled down', 1, 'kubectl', {}, 1],
  ['was scaled up', 3, 'kubectl', {}, 3],
  ['has a number in an overlay', 1, 'kubectl-client-side-apply', { replicas: 1 }, 1],
])('a service that %s ends with the right number of pods', async ([, replicas, manager, applied, expected]) => {
  const metadata = {
    annotations: { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ spec: applied }) },
    managedFields: [
      { manager, fieldsV1: { 'f:spec': { 'f:replicas': {} } } },
      { manager: 'kube-controller-manager', fieldsV1: { 'f:status': { 'f:replicas': {} } } },
    ],
  };
  const { api, objects } = cluster({ 'deployments/seat-projector': { metadata, spec: { replicas } } });
  await setFirstReplicas(api);
  expect(objects['deployments/seat-projector']?.spec?.replicas).toBe(expected);
});

it('generates only the secrets that are missing, and never changes one', async () => {
  const { api, objects } = cluster({ 'secrets/ticketing': { data: { TOKEN_SECRET: btoa('of-a-backup') } } });
  const generate = async () => [
    await ensureTrialSecret(api),
    await ensureLogin(api, 'console'),
    structuredClone(objects),
  ];
  expect(await generate()).toEqual(await generate());
  const { TOKEN_SECRET = '', DATABASE_URL = '', POSTGRES_PASSWORD = '' } = objects['secrets/ticketing']?.data ?? {};
  expect(atob(TOKEN_SECRET)).toBe('of-a-backup');
  expect(new URL(atob(DATABASE_URL)).password).toBe(atob(POSTGRES_PASSWORD));
  expect(atob(POSTGRES_PASSWORD)).toMatch(/^\w{64}$/);
});
