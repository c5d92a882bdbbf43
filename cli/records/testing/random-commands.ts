// cli/records/testing/random-commands.ts: commands for Delve that stop and step at random places of etcd.
import {Random} from '../../../base/random.ts';

/** Each release executes these often. The supervisor has replaced code in those of the runtime. */
const BUSY = [
  'etcdserver.(*EtcdServer).applyAll',
  'etcdserver.(*EtcdServer).Process',
  'wal.(*WAL).Save',
  'wal.(*WAL).sync',
  'backend.(*batchTx).commit',
  'runtime.selectgo',
  'runtime.futex',
  'runtime.usleep',
  'runtime.rand',
  'runtime.newstack',
  'runtime.entersyscallblock',
  'syscall.write',
];
const STEPS = ['next', 'next', 'step', 'step', 'stepout', 'step-instruction', 'goroutines -group userloc', 'stack 3'];

/** `places`: more locations, such as those of the faults of the run. */
export function randomCommands(seed: number, rounds: number, places: readonly string[] = []): string[] {
  const random = Random.fromSeed(seed);
  return Array.from({length: rounds}, (_, round) => [
    `break b${round} ${random.pick(places.length > 0 && random.below(2) === 0 ? places : BUSY)}`,
    `condition -hitcount b${round} >= ${1 + random.below(5)}`,
    // Without it, a place that is not reached again would end the process.
    'continue etcdserver.(*raftNode).tick',
    // Otherwise Delve asks what to do when another goroutine hits it during a step.
    `clear b${round}`,
    ...Array.from({length: random.below(10)}, () => random.pick(STEPS)),
  ]).flat();
}
