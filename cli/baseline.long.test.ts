// Options of a baseline that make no sense without the other build.
import {rmSync} from 'node:fs';
import {afterAll, expect, test} from 'vitest';
import {newFolder, startEtcdsim} from './testing/campaigns.ts';

const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

test.each([
  [['--baseline', 'etcd'], 'add the build after it with --binary'],
  [['--fail-on', 'undecided'], 'only a campaign with --baseline'],
])('campaign %j is rejected', async (options, message) => {
  const {code, stderr} = await startEtcdsim(['campaign', 'healthy', ...options], cwd).end();
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});
