// vitest.config.ts: one run of all tests; two workers, because two cores are what CI has.
import {fileURLToPath} from 'node:url';
import {defineConfig} from 'vitest/config';

const propertySeed = Number(process.env['ETCDSIM_TEST_SEED'] ?? 1);
if (!Number.isInteger(propertySeed)) throw new Error('ETCDSIM_TEST_SEED must be a whole number, such as 2');

export default defineConfig({
  // Cases import the package by its name, as a user's do.
  resolve: {alias: {etcdsim: fileURLToPath(new URL('cluster/index.ts', import.meta.url))}},
  test: {
    include: ['**/*.test.ts'],
    exclude: ['node_modules/**', 'dist/**'],
    maxWorkers: 2,
    setupFiles: ['base/test-setup.ts'],
    provide: {propertySeed},
    experimental: {fsModuleCache: true},
    // Tests compare the text of commands. Where CI is set, as on most CI servers, commands would colour it.
    env: {NO_COLOR: '1'},
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
