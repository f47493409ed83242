/** One PostgreSQL and one Redis per test run, with a database for each test file. */
export { testRedis, testServices, type TestServices } from './test-services.ts';
export { until } from './until.ts';
