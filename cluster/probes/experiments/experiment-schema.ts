// cluster/probes/experiments/experiment-schema.ts: experiments as data. Each lists all that it does, from its first put to its last
// read, so a stored one does not depend on the tables from which it was made.

import {z} from 'zod';
import {LIMITS} from '../../../base/limits.ts';
import {INTERMEDIARIES} from '../../../history/through.ts';
import {callProblems} from '../../clients/requests/request-problems.ts';
import {callSchema} from '../../clients/requests/request-schema.ts';
import {faultSchema, memberName} from '../../control/faults/fault-schema.ts';
import {sourceLine} from '../../control/faults/fault-settings.ts';
import {HOUR_US, whole} from '../../setup/limits.ts';
import type {Problem} from '../../setup/problems.ts';
import {type Step, stepSchema} from '../../setup/steps/steps.ts';

/** Their name among the scenarios of a campaign. */
export const EXPERIMENTS = 'experiments';

const MOVES_MAX = 10_000;
const BODY_BYTES_MAX = 10_000_000;

/** A noun phrase, such as `a put`. The outcome has the result of the move under this name. */
const name = z.string().min(1).max(1_000);

const moveSchema = z.discriminatedUnion('do', [
  z
    .strictObject({
      do: z.literal('requests'),
      name,
      calls: z.array(callSchema).min(1).max(LIMITS.planRequests.value),
      member: z.union([memberName, z.literal('all')]).optional(),
      everyUs: whole(1_000, HOUR_US).optional(),
      waitUs: whole(1, HOUR_US).optional(),
      server: z
        .string()
        .regex(/^[a-z]+\d*:\d{1,5}$/)
        .optional(),
      through: z.enum(INTERMEDIARIES).optional(),
      route: z.string().startsWith('/').optional(),
      method: z.enum(['POST', 'PUT', 'DELETE', 'OPTIONS']).optional(),
      bodyBytes: whole(1, BODY_BYTES_MAX).optional(),
    })
    .describe(
      'requests that are sent together; with everyUs, again and again in the background, without a result; waitUs: the next move begins after this time at the latest; server: to this host and port; through: through the program that `through` of the plan starts; route: as JSON to this route of the gateway; method and bodyBytes: for calls of `http`, whose body is so many letters',
    ),
  z
    .strictObject({
      do: z.literal('command'),
      name,
      host: z.enum(['server', 'proxy', 'tools']),
      program: z.enum(['etcd', 'etcdctl', 'etcdutl']),
      args: z.array(z.string()),
      variables: z.record(z.string(), z.string()).optional(),
      files: z.record(z.string().regex(/^(\/[\w.-]+)+$/), z.string()).optional(),
      dataOf: memberName.optional(),
      isServer: z.literal(true).optional(),
    })
    .describe(
      'a program from the folder of the binary, on a machine beside the cluster; dataOf: /data is a copy of the data directory of this member; isServer: it runs until the experiment ends',
    ),
  z.strictObject({do: z.literal('fault'), name, fault: faultSchema}).describe('a fault, until the next `heal`'),
  z.strictObject({do: z.literal('heal'), name}).describe('ends all faults, and waits until all voters serve reads'),
  z.strictObject({do: z.literal('step'), name, step: stepSchema}).describe('a step of the operator'),
  z.strictObject({do: z.literal('wait'), name, us: whole(1, HOUR_US)}).describe('a pause'),
]);

const moves = z.array(moveSchema).max(MOVES_MAX);

const holdSchema = z.strictObject({
  /** An index into `moves`. */
  move: whole(0, MOVES_MAX),
  /** So many of the next moves are made while it stands. */
  during: whole(0, MOVES_MAX),
  member: memberName,
  line: sourceLine,
  /** 1: the first time that a goroutine reaches the line during that move. */
  hit: whole(1, 1_000_000),
});

const failedCallSchema = z.strictObject({
  /** An index into `moves`. */
  move: whole(0, MOVES_MAX),
  member: memberName,
  /** A system call on a file and the function that makes it, as in `fdatasync in wal.(*WAL).sync`. It returns EIO. */
  call: z.string().min(1).max(1_000),
  /** 1: the first such call during that move. */
  hit: whole(1, 1_000_000),
});

const unexpectedSchema = z.strictObject({
  rule: z.enum(['new-outcome', 'changed-outcome', 'refusal-lifted', 'outcome-of-no-order']),
  /** The run fails if its outcome has all of these. */
  results: z.record(z.string(), z.string()),
  expectation: z.string(),
  detail: z.string().optional(),
  what: z.string(),
  otherwise: z.string(),
});

const experimentSchema = z.strictObject({
  /** It gets the requests that name no member. m1 leads at the beginning. */
  member: memberName,
  /** References to revisions count from the end of these moves. */
  past: moves,
  moves,
  /** They follow when all faults have ended. */
  looks: moves,
  hold: holdSchema.optional(),
  failedCall: failedCallSchema.optional(),
  unexpected: unexpectedSchema.optional(),
});

export const experimentsSchema = z.strictObject({
  opening: moves.describe('moves that are made once, before the first experiment'),
  list: z.array(experimentSchema).min(1).max(MOVES_MAX).describe('the experiments, in their order'),
});

export type Move = z.infer<typeof moveSchema>;
export type MoveOf<Kind extends Move['do']> = Extract<Move, {do: Kind}>;
export type Hold = z.infer<typeof holdSchema>;
export type FailedCall = z.infer<typeof failedCallSchema>;
export type Unexpected = z.infer<typeof unexpectedSchema>;
export type Experiment = z.infer<typeof experimentSchema>;
export type Experiments = z.infer<typeof experimentsSchema>;

export const allMovesOf = ({past, moves: own, looks}: Experiment): Move[] => [...past, ...own, ...looks];

export const stepsIn = (experiments: Experiments | undefined): Step[] =>
  [...(experiments?.opening ?? []), ...(experiments?.list ?? []).flatMap(allMovesOf)].flatMap((move) =>
    move.do === 'step' ? [move.step] : [],
  );

/** The checks do not see what such a move sends to the members. An intermediary can have flags that change the keys. */
export const isUnseen = (move: Move): boolean =>
  move.do === 'command' || (move.do === 'requests' && (move.server ?? move.through ?? move.route) !== undefined);

/** After such a move, a request can get an error without a mistake of etcd. */
export const disturbs = (move: Move): boolean =>
  move.do === 'fault' ||
  move.do === 'step' ||
  (move.do === 'requests' && move.calls.some((call) => 'rpc' in call && call.rpc === 'Maintenance/MoveLeader'));

function moveProblems(list: readonly Move[], at: string): Problem[] {
  return list.flatMap((move, index): Problem[] => {
    if (move.do === 'requests')
      return move.calls.flatMap((call, place) => callProblems(call, `${at}.${index}.calls.${place}`));
    if (move.do === 'step' && move.step.kind === 'audit')
      return [{at: `${at}.${index}.step`, message: 'an experiment cannot have an audit; move it to `steps`'}];
    if (move.do === 'fault' && move.fault.target.who !== 'named' && move.fault.target.who !== 'all')
      return [{at: `${at}.${index}.fault.target`, message: 'in an experiment, use "named" or "all"'}];
    return [];
  });
}

export function experimentProblems({opening, list}: Experiments): Problem[] {
  const ofList = list.flatMap((experiment, index) => {
    const at = `experiments.list.${index}`;
    const {hold, moves: own} = experiment;
    const isBeyond = hold !== undefined && hold.move + hold.during >= own.length;
    return [
      ...(['past', 'moves', 'looks'] as const).flatMap((part) => moveProblems(experiment[part], `${at}.${part}`)),
      ...(isBeyond ? [{at: `${at}.hold`, message: `there are only ${own.length} moves; lower move or during`}] : []),
    ];
  });
  return [...moveProblems(opening, 'experiments.opening'), ...ofList];
}
