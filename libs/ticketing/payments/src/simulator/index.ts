/** The simulated payment provider. */
export { serveSimulator } from './server.ts';
export { answerChallenge, type LocalSimulator, startSimulator } from './start-simulator.ts';
export { warmUpSimulator } from './warm-up.ts';
export { signatureOf } from './webhooks.ts';
