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
    if (path.startsWith('persistentvolumeclaims')) return Object.assign(objects[path] ?? {}, { metadata });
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
  ['was stopped', 0, 'kubectl', {}, 0],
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
  const names = ['seat-projector', 'outbox-relay', 'fulfilment'];
  const { api, objects } = cluster(
    Object.fromEntries(names.map((name) => [`deployments/${name}`, { metadata, spec: { replicas } }])),
  );
  await setFirstReplicas(api);
  expect(Object.values(objects).map(({ spec }) => spec?.replicas)).toEqual(names.map(() => expected));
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

const CLAIM = 'persistentvolumeclaims/data-postgres-0';

it.for(['POSTGRES_PASSWORD', 'TOKEN_SECRET', 'all keys'])('does not replace %s beside a database', async (lost) => {
  const { api, objects } = cluster({ [CLAIM]: { metadata: {} } });
  await ensureTrialSecret(api);
  if (lost === 'all keys') delete objects['secrets/ticketing'];
  else delete objects['secrets/ticketing']?.data?.[lost];
  const before = structuredClone(objects);
  await expect(ensureTrialSecret(api)).rejects.toThrow('kubectl exec deploy/seatlog -- printenv');
  expect(objects).toEqual(before);

  objects[CLAIM] = { metadata: {} };
  await ensureTrialSecret(api);
  expect(Object.keys(objects['secrets/ticketing']?.data ?? {})).toHaveLength(7);
});

it('completes a secret that an operator has made with only the password, beside a new volume', async () => {
  const { api, objects } = cluster({
    'secrets/ticketing': { data: { POSTGRES_PASSWORD: btoa('mine') } },
    [CLAIM]: { metadata: {} },
  });
  await ensureTrialSecret(api);
  expect(objects['secrets/ticketing']?.data).toMatchObject({
    POSTGRES_PASSWORD: btoa('mine'),
    TOKEN_SECRET: expect.any(String),
  });
});
