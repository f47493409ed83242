import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { childEnvironment, localUrl, repositoryRoot, StackProcess, until } from '@seatlog/local-stack';

/** Runs infra/nginx on loopback. `urls` replace the instances of upstreams.conf, in their order. */
export async function startNginx(
  dataDirectory: string,
  port: number,
  urls: readonly string[],
): Promise<AsyncDisposable> {
  const folder = path.join(dataDirectory, 'nginx');
  cpSync(path.join(repositoryRoot, 'infra/nginx'), folder, { recursive: true });
  const replace = (name: string, from: RegExp, to: string): void => {
    const file = path.join(folder, name);
    writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
  };
  replace('nginx.conf', /listen 8080/, `listen 127.0.0.1:${port}`);
  for (const url of urls) replace('upstreams.conf', /\S+\.internal:\d+/, new URL(url).host);
  const nginx = new StackProcess({
    name: 'nginx',
    command: 'nginx',
    args: ['-p', folder, '-c', 'nginx.conf', '-g', 'daemon off;'],
    environment: childEnvironment({}),
    dataDirectory,
    ready: (_, signal) => until('nginx responds', async () => (await fetch(`${localUrl(port)}/events`)).ok, { signal }),
  });
  await nginx.start();
  return { [Symbol.asyncDispose]: async () => void (await nginx.stop()) };
}
