// runs/baseline/experiments/exceptions.ts: the results that need not be those of any order of two actions, because etcd does not promise
// it. They matter only without a baseline, and the checks still judge them.
import {valuesNamed} from '../../../base/nested-fields.ts';
import {canChange} from '../../../base/rpcs.ts';
import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import type {Outcome} from '../../../cluster/probes/experiments/outcome.ts';
import {RECOVERY} from '../../../cluster/probes/experiments/trial.ts';
import type {Draft} from './draft.ts';
import {PROBLEM} from './novelty.ts';

/** Locks and elections are recipes of several requests (etcd.io, "API reference: concurrency"). */
const RECIPE = /^(?:Lock|Election)\//;
/** A member answers these from what it has applied so far (etcd.io, "API guarantees", covers only KV requests). */
const LOCAL =
  /^Lease\/Lease(?:TimeToLive|Leases|KeepAlive)|^Cluster\/MemberList|^Maintenance\/(?:Status|Hash|Snapshot)/;
const OF_WATCH = /^stream \d+ of Watch\//;

const callsOf = (move: Move): readonly PlannedCall[] => (move.do === 'requests' ? move.calls : []);
const rpcOf = (call: PlannedCall): string => ('rpc' in call ? call.rpc : call.op);
const isWatch = (call: PlannedCall): boolean => rpcOf(call).startsWith('Watch/');
const isLocal = (call: PlannedCall): boolean =>
  call.op === 'http' || LOCAL.test(rpcOf(call)) || valuesNamed(call, 'serializable').includes(true);

/** Can an action take effect in several steps, with the other one between them? */
function isDivisible({moves, actions}: Draft): boolean {
  const calls = moves.flatMap(callsOf);
  return (
    calls.some((call) => RECIPE.test(rpcOf(call))) ||
    // raft drops a change of members while another one is pending (raft.go, stepLeader).
    calls.filter((call) => canChange(rpcOf(call), 'members')).length > 1 ||
    moves.some((move) => move.do === 'step' || callsOf(move).filter((call) => !isWatch(call)).length > 1) ||
    // Leases expire one after the other, each with an entry of its own.
    actions.some(({subjects}) => subjects.includes('short leases'))
  );
}

export function withoutDocumented(outcome: Outcome, draft: Draft): Outcome {
  const calls = draft.moves.flatMap(callsOf);
  const local = draft.moves.filter((move) => callsOf(move).some(isLocal)).map(({name}) => name);
  // A watch is not linearizable (etcd.io, "API guarantees"), and a compaction can end it or remove its prev_kv at any event.
  const hasOpenWatches = calls.some((call) => isWatch(call) || rpcOf(call) === 'KV/Compact');
  const isOpen = (name: string): boolean =>
    isDivisible(draft) ||
    local.includes(name) ||
    (OF_WATCH.test(name) ? hasOpenWatches : name.startsWith('stream ') && local.length > 0);
  const entries = Object.entries(outcome);
  return Object.fromEntries(entries.filter(([name]) => name === RECOVERY || name.startsWith(PROBLEM) || !isOpen(name)));
}
