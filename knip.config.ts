// knip.config.ts: `npm run tidy` runs knip twice. The ordinary run finds files and exports that nothing uses. The run
// with --production finds those that only tests use; it sees the patterns that end with `!`. An export that exists so
// that tests can compare it with real etcd has the tag @forTests.
import type {KnipConfig} from 'knip';

const WITHOUT_TESTS = ['!**/testing/**!', '!**/*.test.ts!'];

const config: KnipConfig = {
  entry: [
    'cli/main.ts!',
    'index.ts!',
    'bin/*.js!',
    '**/*worker.ts!',
    'library/file/case-hooks.ts!',
    'reports/page/**/*.ts!',
    'scenarios/cases/**/*.ts!',
    'docs/examples/**/*.case.ts!',
    'tools/**/*.{ts,js}!',
    '**/*.test.ts',
    'tools/arm64/testing/{guest,count-stops}.ts',
    ...WITHOUT_TESTS,
  ],
  project: ['**/*.ts!', '!*.config.ts!', ...WITHOUT_TESTS],
  include: ['files', 'exports'],
  tags: ['-forTests'],
  // A function that its own file uses may be exported for a test.
  ignoreExportsUsedInFile: process.argv.includes('--production'),
};

export default config;
