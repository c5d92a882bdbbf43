// The disks of a minority lose or change what was synced, in any way. The others have good copies of everything, so nothing may be lost.
import {SECTOR_DAMAGES} from '../../cluster/control/faults/file-roles.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {lyingDiskScenario, REVEALED_US} from '../search/disk-lies.ts';

export const lyingDisks = lyingDiskScenario({
  name: 'lying-disks',
  summary:
    'disks of a minority lose or change synced sectors of the WAL and of snapshots; then their members are replaced',
  promise: 'no acknowledged write is lost, and new members take the place of the damaged ones',
  mode: 'within-quorum',
  roles: ['wal', 'snap'],
  memberCounts: [3, 3, 5],
  damages: [...SECTOR_DAMAGES, 'ignored-directory-fsync'],
  finish: (plan, damaged) => {
    const {memberCount, release} = plan.cluster;
    // etcd adds no member while another one does not answer. (*EtcdServer).AddMember, isConnectedFullySince
    const removed = damaged.map((member): Step => ({kind: 'remove', member}));
    const added = damaged.flatMap((_, index): Step[] => {
      const member = `m${memberCount + index + 1}`;
      return [
        {kind: 'add', member, release, learner: false},
        {kind: 'start', member},
      ];
    });
    return {...plan, steps: [{kind: 'wait', us: REVEALED_US}, ...removed, ...added, {kind: 'wait-healthy'}]};
  },
});
