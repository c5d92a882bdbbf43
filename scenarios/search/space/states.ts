// scenarios/search/space/states.ts: the situations that faults and requests lead to, and the recovery from each.
import {SECOND_US} from '../../../base/time-units.ts';
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {PATIENCE_US} from '../../../cluster/probes/experiments/moves.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import {call} from './calls.ts';
import {ELECTION_US, faultOf, HEAL, pause, requests, requestsAt, SETTLE, steps} from './moves.ts';
import type {Cast, Situation} from './scene.ts';

/** More than the next leader writes, so that some are not overwritten but cut off. */
const LOST_COUNT = 6;

const crash = ({member, choose}: Cast): Move => faultOf(choose('kill', 'kill', 'power-off'), member);
const restart = ({member}: Cast): Move => ({...HEAL, name: `the restart of ${member}`});

/** The others acknowledge a write that the member does not know. */
const bothSides = ({member, others: [other = member]}: Cast): Move[] => [
  requestsAt(other, `a put at ${other}`, call('KV/Put', {key: 'a', value: 'majority'})),
  requestsAt(member, `a read at ${member}`, call('KV/Range', {key: 'a'})),
  HEAL,
];

/** A follower misses more than the leader's log keeps. */
const SNAPSHOT = {
  needs: ['peers', 'snapshots'],
  role: 'follower',
  leave: ({member, backlog}: Cast): Move[] => [backlog, SETTLE, {...HEAL, name: `the snapshot for ${member}`}],
  failpoints: /Snap$|WALRelease|OpenSnapshot/,
  moments: ['snapshot-sent', 'snapshot-received', 'snapshot-received'],
} as const;

function alarm(kind: 'NOSPACE' | 'CORRUPT', percent: number): Situation {
  const memberID = reference({$: 'member', index: 0});
  const ask = (name: string, action: string): Move[] => [
    requests(name, call('Maintenance/Alarm', {action, alarm: kind, memberID})),
  ];
  return {
    percent,
    // An operator repeats a request until it succeeds, as later steps need. Its only alarm is NOSPACE.
    enter: ({member, hasOperator}) =>
      hasOperator ? steps({kind: 'raise-alarm', member}) : ask(`the alarm ${kind}`, 'ACTIVATE'),
    leave: ({hasOperator}) =>
      hasOperator ? steps({kind: 'disarm-alarms'}) : ask('the end of the alarm', 'DEACTIVATE'),
    admits: 'situations',
  };
}

export const STATES = {
  restart: {
    percent: 25,
    enter: (cast) => [crash(cast)],
    leave: (cast) => [restart(cast)],
    admits: 'procedures',
    failpoints: /Publishing/,
    moments: ['started'],
  },
  'restart from a snapshot': {
    percent: 20,
    needs: ['snapshots'],
    enter: (cast) => [cast.backlog, ...cast.choose([SETTLE], []), crash(cast)],
    leave: (cast) => [restart(cast)],
    moments: ['started'],
  },
  'snapshot after a crash': {...SNAPSHOT, percent: 20, enter: (cast) => [crash(cast)], admits: 'procedures'},
  /** The member keeps its clients, and all that it has in memory. */
  'snapshot after a partition': {
    ...SNAPSHOT,
    percent: 50,
    enter: ({member}) => [faultOf('partition', member)],
    admits: 'situations',
  },
  'isolated follower': {
    percent: 5,
    needs: ['peers'],
    role: 'follower',
    enter: ({member}) => [faultOf('partition', member)],
    leave: bothSides,
    admits: 'situations',
  },
  'deposed leader': {
    percent: 25,
    needs: ['peers'],
    role: 'leader',
    enter: ({member, choose}) => [
      faultOf(choose('partition', 'pause', 'stall-disk', 'stall-disk', 'clog', 'kill', 'power-off'), member),
      requestsAt(member, `puts at ${member}`, {...call('KV/Put', {key: 'c', value: 'lost'}), times: LOST_COUNT}),
      // An experiment has waited for those puts. The longest pause outlasts the shortest leases.
      pause(choose(ELECTION_US - PATIENCE_US, ELECTION_US, 4 * SECOND_US, 4 * SECOND_US)),
    ],
    leave: bothSides,
  },
  'no quorum': {
    percent: 5,
    needs: ['peers'],
    enter: ({others}) => [...others.map((other) => faultOf('kill', other)), pause(ELECTION_US)],
    leave: () => [HEAL],
    moments: ['elected', 'voted-late'],
  },
  outage: {
    percent: 12,
    enter: ({choose}) => [faultOf(choose('power-off', 'kill'), 'all members')],
    leave: () => [HEAL],
    moments: ['started', 'elected'],
  },
  'alarm NOSPACE': alarm('NOSPACE', 8),
  'alarm CORRUPT': alarm('CORRUPT', 3),
  'authentication off': {
    percent: 12,
    needs: ['users'],
    enter: () => [requests('the end of authentication', call('Auth/AuthDisable'))],
    leave: () => [requests('new authentication', call('Auth/AuthEnable'))],
    admits: 'situations',
  },
} as const satisfies Record<string, Situation>;
