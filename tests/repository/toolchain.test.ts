import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { readText, repository } from './compose-file.ts';

/** The module is plain JavaScript without types, so it is called in another process. */
function evaluate(expression: string): unknown {
  const script = `import { isSupported, packageFor } from './scripts/toolchain/node-release.mjs';
    console.log(JSON.stringify(${expression}));`;
  return JSON.parse(
    execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: repository, encoding: 'utf8' }),
  );
}

describe('the toolchain', () => {
  it('uses the Node.js of the machine only if it has all features that are needed', () => {
    const versions = ['v20.0.0', 'v24.0.0', 'v24.5.0', 'v24.6.0', 'v24.22.3', 'v25.1.0', 'v26.0.0'];
    expect(evaluate(`${JSON.stringify(versions)}.filter(isSupported)`)).toEqual(['v24.6.0', 'v24.22.3', 'v26.0.0']);
  });

  it.each(['linux x64', 'linux arm64', 'darwin x64', 'darwin arm64'])('has a locked Node.js for %s', (machine) => {
    const [os, cpu] = machine.split(' ');
    const { name, release } = evaluate(`packageFor('${os}', '${cpu}')`) as { name: string; release: string };
    const { packages } = JSON.parse(readText('scripts/toolchain/package-lock.json')) as {
      packages: Record<string, unknown>;
    };
    expect(packages[`node_modules/${name}`]).toMatchObject({ os, cpu, version: release });
  });
});
