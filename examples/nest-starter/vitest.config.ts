import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    // Each run has its own tables, topics and keys, so it can share its servers with a running sale.
    env: { SALE: `test_${Date.now()}` },
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
  },
});
