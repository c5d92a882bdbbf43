// What one experiment shows on a real binary.
import {rmSync, writeFileSync} from 'node:fs';
import {mkdtemp} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findCurrentBinaries} from '../../../base/testing/outside.ts';
import {findBuilds} from '../../../cluster/engines/binary/find-builds.ts';
import {withCodeAt} from '../../../sim/linux/testing/changed-program.ts';
import {allRequests} from './actions/catalog.ts';
import {ONE} from './draft.ts';
import {Lab} from './lab.ts';

const RETURN = [0xc3];
const current = findCurrentBinaries();

function problemsOfPut(path) {
  const [[release, build]] = Object.entries(findBuilds([{path, place: 'the test'}]));
  const put = allRequests().find(({name}) => name === 'a put');
  const draft = {site: ONE, actions: [put], moves: put.moves};
  return new Lab({release, build}, {hasExemptions: true}).alone(draft, {seed: 1}).problems;
}

test.runIf(current.size > 0)('a leaked lock shows, although only the next compaction would wait for it', async () => {
  const etcd = join(current.get('3.6.18'), 'etcd');
  const folder = await mkdtemp(join(tmpdir(), 'etcdsim-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  // The read of a previous value for a watch never ends.
  writeFileSync(join(folder, 'etcd'), withCodeAt(etcd, 'mvcc.(*readView).Range.deferwrap1', RETURN), {mode: 0o755});
  expect(problemsOfPut(etcd)).toEqual([]);
  expect(problemsOfPut(join(folder, 'etcd'))).toContainEqual(expect.objectContaining({kind: 'violation'}));
});
