// The trial with commands that fail can itself fail. CI runs a sample of all its seeds in the stage `upgrades`.
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {temporaryFolder} from '../../../deployment/files/temporary-folder.ts';
import {scoreOnMachines} from '../outages/try-outage.ts';
import {failInChange} from './changes.ts';

const binaries = findRealBinaries();
const [CREATED, TARGET] = ['3.4.23', '3.5.16'];

test.runIf(binaries.has(CREATED) && binaries.has(TARGET))(
  'a script that takes a failed read for a free lock is caught',
  async () => {
    const past = {created: CREATED, route: [TARGET], form: 'systemd-unit', size: 3, events: [], settings: {}};
    const mistake = 'lock() { if etcdctl get etcdsim-upgrade-lock; then return 1; fi; }';
    const sweep = {tried: temporaryFolder(), sample: 1, mistake};
    const options = {binaries, keepIn: join(temporaryFolder(), 'kept')};
    const score = await scoreOnMachines({past}, options, (cluster, own) =>
      failInChange(cluster, 'refusals', sweep, own),
    );
    expect(score.judged.get('refusal')).toMatch(/^another machine holds the lock, and 3\.1 has gone on/);
  },
);
