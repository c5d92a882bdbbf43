// vitest.config.ts: `npm test` runs the quick tests, which need only the clone. `npm run test:long` runs *.long.test.ts: tests that take
// many seconds, replace modules with vi.mock(), or need something from outside (base/testing/outside.ts).
import {fileURLToPath} from 'node:url';
import {defineConfig} from 'vitest/config';

const LONG = '**/*.long.test.ts';

const propertySeed = Number(process.env['ETCDSIM_TEST_SEED'] ?? 1);
if (!Number.isInteger(propertySeed)) throw new Error('ETCDSIM_TEST_SEED must be a whole number, such as 2');

export default defineConfig({
  // Cases import the package by its name, as a user's do.
  resolve: {alias: {etcdsim: fileURLToPath(new URL('serve/index.ts', import.meta.url))}},
  test: {
    exclude: ['node_modules/**', 'dist/**'],
    projects: [
      // Loading the server again for each file would take longer than the tests.
      {
        extends: true,
        test: {
          name: 'quick',
          include: ['**/*.test.ts'],
          exclude: [LONG],
          isolate: false,
          env: {ETCDSIM_TESTS: 'quick'},
        },
      },
      {extends: true, test: {name: 'long', include: [LONG]}},
    ],
    maxWorkers: 2,
    setupFiles: ['base/testing/setup.ts'],
    provide: {propertySeed},
    experimental: {fsModuleCache: true},
    // Tests compare the text of commands. Where CI is set, as on most CI servers, commands would colour it.
    // On a busy machine, they would print their progress.
    env: {NO_COLOR: '1', ETCDSIM_PROGRESS: '0'},
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
