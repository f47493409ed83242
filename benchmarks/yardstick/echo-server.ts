/** The server of the yardstick. */
import fastify from 'fastify';

const server = fastify().post('/', (request) => request.body);
const { port } = new URL(await server.listen({ host: '127.0.0.1', port: 0 }));
console.log(JSON.stringify({ port: Number(port) }));
