import {expect, test} from 'vitest';
import {idleFaults, noteIdleFault} from '../../cluster/control/faults/idle-faults.ts';
import {faultsThatActed} from './counted-work.ts';

test('a fault counts if it has begun, and has not waited in vain', () => {
  const timeline = [];
  const port = {recorder: {event: (one) => timeline.push(one)}, nowUs: () => 0};
  noteIdleFault(port, 'pause found no leader');
  for (const member of ['m1', 'm1', 'm2']) noteIdleFault(port, 'failpoint raftAfterSave was not reached', member);
  const marks = {'nemesis: kill': 2, 'nemesis: failpoint': 4, 'nemesis: no target for pause': 1, 'wal: segment cut': 7};
  expect(faultsThatActed({marks, idleFaults: idleFaults(timeline)})).toBe(3);
});
