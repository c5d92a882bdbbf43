// vitest.config.ts: `npm test` runs the quick tests, which need only the clone. `npm run test:long` runs two more kinds. *.slow.test.ts
// need only the clone too, but take seconds, as whole simulations do. *.long.test.ts need a process of their own, or something from outside
// (base/testing/outside.ts). `npm run test:arm64` runs *.arm64.test.ts, which start an emulated machine.
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {defineConfig} from 'vitest/config';
import {fileTimes} from './tools/ci/file-times.ts';
import {stageOfTest} from './tools/ci/long-stages.ts';
import {ROOT, sourceFiles} from './tools/source-files.ts';

const SLOW = '**/*.slow.test.ts';
const LONG = '**/*.long.test.ts';
const ARM64 = '**/*.arm64.test.ts';
const BUNDLER = fileURLToPath(new URL('tools/bundle-checkout.ts', import.meta.url));

const propertySeed = Number(process.env['ETCDSIM_TEST_SEED'] ?? 1);
if (!Number.isInteger(propertySeed)) throw new Error('ETCDSIM_TEST_SEED must be a whole number, such as 2');

// The cache of bin/etcdsim.js: types are stripped and code is compiled once, not for each file of tests.
process.env['NODE_COMPILE_CACHE'] ??= fileURLToPath(new URL('node_modules/.cache/etcdsim', import.meta.url));

// .ci/run sets both.
const {ETCDSIM_STAGE: stage, ETCDSIM_FILE_TIMES: timesPath} = process.env;
const longTests =
  stage === undefined
    ? [LONG]
    : sourceFiles()
        .map(({path}) => path)
        .filter((path) => path.endsWith('.long.test.ts') && stageOfTest(join(ROOT, path)) === stage);

/** Loading and optimizing the server again for each file would take longer than most tests. */
const SHARING = {isolate: false, globalSetup: [BUNDLER], env: {ETCDSIM_TESTS: 'quick'}};
/** Some take a minute, and several times as long on a busy machine. */
const PATIENT = {testTimeout: 600_000, hookTimeout: 600_000};

export default defineConfig({
  test: {
    exclude: ['node_modules/**', 'dist/**'],
    projects: [
      {extends: true, test: {name: 'quick', include: ['**/*.test.ts'], exclude: [SLOW, LONG, ARM64], ...SHARING}},
      {extends: true, test: {name: 'slow', include: [SLOW], ...SHARING, ...PATIENT}},
      {extends: true, test: {name: 'long', include: longTests, globalSetup: [BUNDLER], ...PATIENT}},
      // An emulated processor is 30 to 50 times slower.
      {extends: true, test: {name: 'arm64', include: [ARM64], testTimeout: 7_200_000, hookTimeout: 7_200_000}},
    ],
    maxWorkers: 2,
    ...(timesPath !== undefined && {reporters: ['default', fileTimes(timesPath)]}),
    setupFiles: ['base/testing/setup.ts'],
    provide: {propertySeed},
    // Node loads the code itself, as for a user. Through Vite each use of an import is a call, and runs take much longer.
    experimental: {viteModuleRunner: false},
    // Tests compare the text of commands, which a terminal or FORCE_COLOR would colour.
    // On a busy machine, they would print their progress.
    // Each worker of vitest has one core: a second thread of a command would only load and compile the code again. Tests of threads pass --jobs.
    // No test may download from the internet, so the mirror is a closed port, and no proxy stands before it.
    env: {
      NO_COLOR: '1',
      XDG_STATE_HOME: fileURLToPath(new URL('node_modules/.cache/etcdsim-state', import.meta.url)),
      ETCDSIM_PROGRESS: '0',
      ETCDSIM_CORES: '1',
      // A campaign in a public job withholds what some tests look for.
      ETCDSIM_REPOSITORY: 'private',
      ETCDSIM_MIRROR: 'http://127.0.0.1:1',
      no_proxy: [process.env['no_proxy'] ?? process.env['NO_PROXY'], '127.0.0.1'].filter(Boolean).join(','),
    },
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // The default is one second, which a browser or a new process on a busy machine can miss.
    expect: {poll: {timeout: 60_000}},
  },
});
