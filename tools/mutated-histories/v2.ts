// tools/mutated-histories/v2.ts: clean runs with clients of the v2 API, and changes to what members answered them.
import {SECOND_US} from '../../base/time-units.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import type {Mutation, Subject, WritableRecord} from './mutation.ts';
import {changeOne, illegal, legal} from './mutation.ts';

/** The clean run of a seed. */
export function recordV2(seed: number): RunRecord {
  const {cluster: _, ...record} = runScenario('healthy', {
    seed,
    overrides: [
      {path: 'cluster.release', value: '3.3.27'},
      {path: 'cluster.memberCount', value: 3},
      {path: 'safetyUs', value: 8 * SECOND_US},
      {path: 'traffic.operationsPerSecond', value: 5},
      {path: 'traffic.workloads', value: {v2Users: 3}},
    ],
  });
  return record;
}

type Call = NonNullable<WritableRecord['calls']>[number];
interface Node {
  value?: string;
  modifiedIndex: number;
  expiration?: string;
}
interface Response {
  index: number;
  action?: string;
  node?: Node;
  prevNode?: Node;
}
type Answered = readonly [call: Call, response: Response];

/** Changes the response to one request that fits. */
const inAnswer =
  (fits: (call: Call) => boolean, change: (response: Response, call: Call, others: readonly Answered[]) => boolean) =>
  ({record, random}: Subject): boolean => {
    const answered = (record.calls ?? []).flatMap((call): Answered[] =>
      call.method.startsWith('V2/') && call.outcome.kind === 'ok'
        ? [[call, call.outcome.response as unknown as Response]]
        : [],
    );
    return changeOne(
      random,
      answered.filter(([call]) => fits(call)),
      ([call, response]) => change(response, call, answered),
    );
  };

const isWatch = ({request}: Call): boolean => request['wait'] === 'true';
const isPlainRead = (call: Call): boolean => call.method === 'V2/GET' && !isWatch(call);
const isWrite = ({method}: Call): boolean => method !== 'V2/GET';

export const V2_MUTATIONS: readonly Mutation[] = [
  illegal(
    'v2: a read returns a value that was never written',
    inAnswer(isPlainRead, ({node}) => {
      if (node === undefined) return false;
      node.value = 'never written';
      return true;
    }),
  ),
  illegal(
    'v2: a quorum read does not see the last write',
    inAnswer(
      ({request}) => request['quorum'] === 'true',
      (response, {callUs}, others) => {
        const isOlder = ([call, {index}]: Answered): boolean =>
          isWrite(call) && (call.returnUs ?? Infinity) < callUs && index === response.index;
        if (response.node === undefined || !others.some(isOlder)) return false;
        response.index--;
        return true;
      },
    ),
  ),
  illegal(
    'v2: two writes have the same index',
    inAnswer(isWrite, (response, call, others) => {
      const other = others.find(([one, {node}]) => one !== call && isWrite(one) && node !== undefined);
      if (response.node === undefined || other?.[1].node === undefined) return false;
      response.node.modifiedIndex = other[1].node.modifiedIndex;
      return response.node.value !== other[1].node.value;
    }),
  ),
  illegal(
    'v2: a watch omits an event',
    inAnswer(isWatch, ({node}, call, others) => {
      if (node === undefined || call.request['waitIndex'] === undefined) return false;
      const next = others.find(([one, given]) => isWrite(one) && (given.node?.modifiedIndex ?? 0) > node.modifiedIndex);
      const isKnown = others.some(([one, given]) => one !== call && given.node?.modifiedIndex === node.modifiedIndex);
      if (next?.[1].node === undefined || !isKnown) return false;
      Object.assign(node, next[1].node);
      return true;
    }),
  ),
  legal(
    'v2: no response to a write',
    inAnswer(isWrite, (_response, call) => {
      call.outcome = {kind: 'error', error: 'no response in time', effect: 'unknown'};
      return true;
    }),
  ),
];
