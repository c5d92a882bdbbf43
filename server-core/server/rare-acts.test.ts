// The acts of known bugs that have no case, each with the bug and with its fix. `known-bugs verify` checks the others.
import {afterEach, expect, test, vi} from 'vitest';
import {NEVER} from '../../base/env/fiber.ts';
import {toMemberId} from '../../base/ids.ts';
import {saveBackendMember} from '../membership/backend-members.ts';
import {ServerEnded} from '../membership/process-end.ts';
import {makeMessage} from '../raftpb/types.ts';
import {RaftDisk} from './raft-disk.ts';
import {alone, Lab, three} from './testing/lab.ts';

afterEach(() => vi.restoreAllMocks());

const SNAPSHOTS = {snapshotCount: 10, snapshotCatchUpEntries: 2};

/** m3 runs `release`, and gets a snapshot from members of `others`. */
function withSnapshot(others: string, release: string, before = (_lab: Lab) => {}): Lab {
  const lab = new Lab(three);
  for (const name of ['m1', 'm2']) lab.start(name, others, SNAPSHOTS);
  lab.start('m3', release, SNAPSHOTS);
  lab.pass(4);
  lab.kill('m3');
  lab.pass(3);
  before(lab);
  lab.put(30);
  lab.start('m3', release, SNAPSHOTS);
  lab.pass(5);
  expect(lab.notes.join()).toContain('m3 installed a snapshot');
  return lab;
}

function single(release: string): Lab {
  const lab = new Lab(alone(2379));
  lab.startAll(release);
  return lab;
}

const SCENES: Record<string, readonly [release: string, scene: (release: string) => Lab]> = {
  13922: ['3.5.2', (release) => withSnapshot('3.4.23', release)],
  17081: [
    '3.5.13',
    (release) => {
      const lab = single(release);
      lab.server('m1').core.process(makeMessage({type: 'MsgHeartbeat', from: toMemberId(5), to: toMemberId(6)}));
      return lab;
    },
  ],
  20793: [
    '3.5.20',
    (release) =>
      withSnapshot('3.5.19', release, (lab) => {
        // As #19557 leaves a promoted member.
        for (const {cluster, applier} of [lab.server('m1'), lab.server('m2')])
          saveBackendMember(applier.backend.batch, {...cluster.members()[0], isLearner: true});
      }),
  ],
  21375: [
    '3.5.27',
    (release) => {
      const lab = single(release);
      const {reads, raft} = lab.server('m1');
      // The leader changes in the moment in which the read index arrives.
      const taken = vi.spyOn(raft.readStates.receive, 'take');
      const changed = {...NEVER, ready: () => taken.mock.calls.length > 0};
      reads.host.env.spawn('read', reads.requestIndex(changed));
      lab.pass(1);
      return lab;
    },
  ],
  22171: [
    '3.7.1',
    (release) => {
      const {loggedEntries} = RaftDisk.prototype;
      // The log no longer reaches back to the newest snapshot file.
      vi.spyOn(RaftDisk.prototype, 'loggedEntries').mockImplementation(function* (readsSnapFile) {
        if (readsSnapFile) throw new ServerEnded('wal: file not found');
        return yield* loggedEntries.call(this, readsSnapFile);
      });
      const lab = single(release);
      const {clusterApi} = lab.server('m1');
      lab.run(() => clusterApi.downgrade({action: 'enable', version: '3.6.0'}));
      lab.pass(10);
      return lab;
    },
  ],
};

test.each(Object.entries(SCENES))('%s', (id, [release, scene]) => {
  const hasActed = (build: string) =>
    scene(build)
      .world.trace.acts()
      .some(({change}) => change === id);
  expect([hasActed(release), hasActed(`${release}+${id}`)]).toEqual([true, false]);
});
