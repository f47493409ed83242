// `npx nx g consumer <name>` creates a service from the templates in app/, and adds it to the table of the services, to
// Compose, to Prometheus and to Kubernetes. It is JavaScript, because Nx runs it with any Node.js that the user has.
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const SERVICES = 'libs/ticketing/contracts/src/services.ts';
const COMPOSE = 'docker-compose.yml';
/** Kubernetes adds suffixes to a name, and allows 63 characters. */
const NAME = /^(?=.{1,40}$)[a-z][a-z0-9]*(-[a-z0-9]+)*$/;
const FIRST_PORT = 3010;

const here = (path) => fileURLToPath(new URL(path, import.meta.url));

export default function consumer(tree, { name }) {
  const read = (file) => tree.read(file, 'utf8');
  const lock = JSON.parse(read('package-lock.json'));
  if (!NAME.test(name)) {
    throw new Error(
      `"${name}" is not a valid name. Use up to 40 lower-case letters, digits and hyphens, such as loyalty-points.`,
    );
  }
  const isUsed =
    tree.exists(`apps/${name}`) ||
    `node_modules/@seatlog/${name}` in lock.packages ||
    read(SERVICES).includes(`'${name}'`) ||
    read(COMPOSE).includes(`\n  ${name}:`);
  if (isUsed) throw new Error(`A service, package, topic or group is already called "${name}". Choose another name.`);

  // The new service uses the same versions as this one. It also accepts later ones, because `npm ci` would otherwise fail
  // after the merge of a release that updates them.
  const model = lock.packages['apps/fulfilment'];
  const values = {
    name,
    port: FIRST_PORT + tree.children('apps').length,
    version: model.version,
    ...model.dependencies,
  };
  const render = (template) =>
    readFileSync(here(template), 'utf8').replaceAll(/__([@\w/]+?)__/g, (_, key) => values[key]);
  const insert = (file, before, text) => {
    if (!read(file).includes(before))
      throw new Error(`Cannot add the service to ${file}, which lacks "${before.trim()}".`);
    tree.write(
      file,
      read(file).replace(before, () => text + before),
    );
  };
  const append = (file, template) => tree.write(file, read(file) + render(template));

  for (const file of readdirSync(here('app'), { recursive: true }).filter((each) => each.endsWith('.template'))) {
    tree.write(`apps/${name}/${file.replace(/\.template$/, '')}`, render(`app/${file}`));
  }
  insert(SERVICES, '];\n\n/** Every consumer group', render('row.template'));
  insert(COMPOSE, '  payment-simulator:\n', render('compose.template'));
  // The update of the reference adds the other variables of its schema.
  insert(COMPOSE, '  all: &of-all', `  ${name}: &of-${name} { LOG_LEVEL }\n`);
  insert('infra/own/authority.yml', '  console:', `  ${name}: *trusting\n`);
  insert('infra/monitoring/prometheus.yml', '          - console:8080\n', `          - ${name}:8080\n`);
  append('infra/kubernetes/ticketing/deployments.yaml', 'deployment.template');
  append('infra/kafka/strimzi/users.yaml', 'user.template');
  tree.write('package-lock.json', withWorkspace(lock, `apps/${name}`, JSON.parse(read(`apps/${name}/package.json`))));

  return () => {
    process.stdout.write(`
Write your code in apps/${name}/src/orders.service.ts, and run it with npm start.
Before npm test, and after each new variable, update the reference and the lists of variables:
  npm run reference
`);
  };
}

/** Adds the entries that `npm install` would, without the network. All dependencies are locked already. */
function withWorkspace(lock, folder, { name, version, license, dependencies, devDependencies }) {
  const entries = Object.entries({
    ...lock.packages,
    [folder]: { name, version, license, dependencies, devDependencies },
    [`node_modules/${name}`]: { resolved: folder, link: true },
  });
  const packages = Object.fromEntries(entries.sort(([a], [b]) => a.localeCompare(b, 'en')));
  return `${JSON.stringify({ ...lock, packages }, null, 2)}\n`;
}
