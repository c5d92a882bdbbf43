import {mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {readPlan} from './plan-file.ts';

test('a plan for binaries can have a feature gate that the model lacks', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-plan-'));
  const file = join(folder.path, 'plan.json');
  const flags = {'feature-gates': 'OfNewerBuild=true'};
  writeFileSync(file, JSON.stringify({planVersion: 1, cluster: {release: '3.7.5', flags}}));
  expect(readPlan(file, true).override.value.cluster.binaryFlags).toEqual(flags);
  expect(() => readPlan(file, false)).toThrow('OfNewerBuild');
});
