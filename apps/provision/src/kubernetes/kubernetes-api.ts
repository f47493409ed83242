import { readFileSync } from 'node:fs';

const ACCOUNT_FOLDER = '/var/run/secrets/kubernetes.io/serviceaccount';
const TIMEOUT_MS = 30_000;

/**
 * Sends a request about an object of one namespace, with a path such as `secrets/ticketing`. A PATCH is a merge patch.
 * Returns null if a GET finds nothing.
 */
export type KubernetesApi = <Result>(
  method: 'GET' | 'POST' | 'PATCH',
  path: string,
  body?: object,
) => Promise<Result | null>;

/** Uses the service account and the namespace of this pod. */
export function apiOfPod(): KubernetesApi {
  const read = (name: string): string => readFileSync(`${ACCOUNT_FOLDER}/${name}`, 'utf8');
  return async <Result>(method: string, path: string, body?: object): Promise<Result | null> => {
    const group = path.startsWith('deployments') ? 'apis/apps' : 'api';
    const response = await fetch(`https://kubernetes.default.svc/${group}/v1/namespaces/${read('namespace')}/${path}`, {
      method,
      headers: {
        authorization: `Bearer ${read('token')}`,
        'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
      },
      body: body === undefined ? null : JSON.stringify(body),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    if (method === 'GET' && response.status === 404) return null;
    if (!response.ok) throw new Error(`${method} ${path} failed with ${response.status}: ${await response.text()}`);
    return (await response.json()) as Result;
  };
}
