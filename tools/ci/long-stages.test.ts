import {join} from 'node:path';
import {expect, test} from 'vitest';
import {ROOT, sourceFiles} from '../source-files.ts';
import {stageOfTest} from './long-stages.ts';

// One file without a stage stops all long tests in CI, although it runs by hand.
test('each long test has a stage, and each stage a test', () => {
  const tests = sourceFiles().filter(({path}) => path.endsWith('.long.test.ts'));
  const stages = new Set(tests.map(({path}) => stageOfTest(join(ROOT, path))));
  expect([...stages].sort()).toEqual(['commands', 'go', 'new-etcd', 'nights', 'old-etcd', 'pages', 'services']);
});
