// Chains in which the work of a member is interrupted, overtaken or lost. Random faults meet such work in few runs; each run of these meets every kind.
import * as fc from 'fast-check';
import {Random} from '../../base/random.ts';
import {sweepCrashes} from '../operations/crash-sweep.ts';
import {loseMessages} from '../operations/losses.ts';
import {overlapWork} from '../operations/overlaps.ts';
import {Script} from '../operations/script.ts';
import {runningVoters} from '../operations/step-problems.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {initialNames} from '../plan/plan-schema.ts';
import type {Scenario} from '../scenario.ts';
import {scenario} from '../scenario.ts';
import type {Chain} from './chain.ts';
import {scenarioOf} from './chain.ts';

interface Scripted extends Omit<Chain, 'steps' | 'faults'> {
  readonly write: (script: Script) => void;
  readonly watcherCount: number;
}

/** The operator sends most of what matters. */
const OPERATIONS_PER_SECOND = 6;

function scripted({write, watcherCount, ...chain}: Scripted): Scenario {
  const base = scenarioOf({...chain, steps: () => []});
  const withScript = ([plan, lot]: [Plan, number]): Plan => {
    const script = new Script(runningVoters(initialNames(plan), plan.steps), Random.fromSeed(lot));
    write(script);
    return {
      ...plan,
      traffic: {...plan.traffic, operationsPerSecond: OPERATIONS_PER_SECOND, watcherCount},
      faults: script.faults,
      steps: [...plan.steps, ...script.steps, {kind: 'wait-healthy'}],
    };
  };
  return scenario({
    ...base,
    plansFor: (choice) => fc.tuple(base.plansFor(choice), fc.noBias(fc.nat())).map(withScript),
  });
}

const ALL: readonly Scripted[] = [
  {
    name: 'chain-crashes',
    summary:
      'members crash at one failpoint after the other, and defragmentations fail; each time the member returns, answers for old revisions and leads',
    promise: 'a member continues after a crash at any place, and after an error that etcd returns',
    workloads: {longLeaseHolders: 1},
    watcherCount: 1,
    write: sweepCrashes,
  },
  {
    name: 'chain-overlaps',
    summary:
      'a member is held in a compaction, a defragmentation, a commit, a read or a snapshot, and in that time gets requests, new leaders, a snapshot or SIGTERM',
    promise: 'work that another event overtakes ends, and leaves the member whole',
    flags: {'corrupt-check-time': '2s'},
    // No client keeps a stream open: a member would wait for it before it stops, and finish its work.
    workloads: {longLeaseHolders: 1},
    watcherCount: 0,
    write: overlapWork,
  },
  {
    name: 'chain-losses',
    summary:
      'the leader stays while its proposals are dropped by a transfer that fails, its snapshots are lost, and a follower leaves its send window full',
    promise: 'a member repeats what it has sent by itself until that has taken effect',
    workloads: {leaseHolders: 1},
    watcherCount: 1,
    write: loseMessages,
  },
];

export const interruptions: readonly Scenario[] = ALL.map(scripted);
