// Prints the links to the console and to the door with their secrets: `docker compose exec console node links.mjs`.
// Docker does not log the output of `exec`. As for the services, a variable takes precedence over a generated secret.
process.loadEnvFile('/var/lib/seatlog/secrets/operator.env');
process.loadEnvFile('/var/lib/seatlog/secrets/door.env');

const { CONSOLE_URL, SHOP_URL, OPERATOR_SECRET, DOOR_SECRET } = process.env;
process.stdout.write(`console  ${CONSOLE_URL}/sale#secret=${encodeURIComponent(OPERATOR_SECRET)}\n`);
process.stdout.write(`door     ${SHOP_URL}/door#secret=${encodeURIComponent(DOOR_SECRET)}\n`);
