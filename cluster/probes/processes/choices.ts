// cluster/probes/processes/choices.ts: what the examination of the processes tests. Each test costs about as much as a situation of
// a run, so a run makes only some. The search writes its choices into the plan, which then means the same with every seed.
import {z} from 'zod';
import type {Random} from '../../../base/random.ts';
import {type PlannedCall, requestCountOf} from '../../clients/requests/request-schema.ts';
import {memberName} from '../../control/faults/fault-schema.ts';
import {whole} from '../../setup/limits.ts';
import {hasRepeatedCall} from './repetition.ts';

const DAMAGE_NAMES = ['changed-bit', 'missing-wal-file', 'missing-database'] as const;
export type DamageName = (typeof DAMAGE_NAMES)[number];

/** The last tests that need etcdctl and etcdutl. */
export const TOOL_TESTS = [
  'options',
  'extra-argument',
  'timeout',
  'get',
  'txn',
  'permission',
  'save',
  'read',
  'restore',
  'damaged-backup',
  'defrag',
  'mirror',
  'secrets',
  'flag-edges',
] as const;

/** scenarios/audit/last-tests/ has them. */
export const LAST_TESTS = [
  ...TOOL_TESTS,
  'ranges',
  'encodings',
  'compacted-watch',
  'revocation',
  'two-locks',
  'silent-leader',
  'new-api',
  'proxy-cache',
  'reduction',
] as const;
export type LastTestName = (typeof LAST_TESTS)[number];

export const examinationSchema = z.strictObject({
  member: memberName.optional().describe('the voter whose pages and background tasks are tested'),
  stopped: memberName.optional().describe('the voter that gets SIGTERM, and whose data may be damaged'),
  alone: memberName.optional().describe('the voter that is left without a quorum'),
  awaitsTasks: z
    .boolean()
    .describe('test the background tasks, in place of the tests without a quorum or with damaged files'),
  awaitsIdleConnections: z
    .boolean()
    .optional()
    .describe('also wait for the end of connections for which etcd has promised no timeout'),
  damages: z
    .array(z.enum(DAMAGE_NAMES))
    .optional()
    .describe('the first of these that is possible is made to the files of a single voter'),
  last: z
    .strictObject({test: z.enum(LAST_TESTS), pick: whole(0, 1_000_000_000)})
    .optional()
    .describe('the last test, in place of the destructive ones; pick chooses its commands and requests'),
});

export type Choices = z.infer<typeof examinationSchema>;

/** The wait is expensive, so only one run of so many makes it for a warning. */
const WARNING_ONE_IN = 4;
/** Nothing shows which action has left memory behind, and recording it is slow. So one run of so many tries a random one, and fewer if it has several processes. */
const MEMORY_ONE_IN = 8;
const RECORDED_REQUESTS_MAX = 60;

/** A member that the plan names can have been removed, by a step or by shrinking. */
export const voterNamed = (name: string | undefined, voters: readonly string[]): string =>
  voters.find((voter) => voter === name) ?? voters[0] ?? 'm1';

export const damagesOf = ({damages = [...DAMAGE_NAMES]}: Choices): readonly DamageName[] => damages;

/** Also for a plan that has no choices. The order of the draws is part of what such a plan means with a seed. */
export function drawChoices(voters: readonly string[], random: Random): Choices {
  const ofDuties = random.stream('settings');
  const awaitsTasks = ofDuties.below(2) === 0;
  const member = ofDuties.pick(voters);
  const stopped = random.pick(voters);
  const others = voters.filter((name) => name !== stopped);
  const awaitsIdleConnections = random.stream('connections').below(WARNING_ONE_IN) === 0;
  const common = {member, stopped, awaitsTasks, awaitsIdleConnections};
  if (awaitsTasks) return common;
  return others.length === 0
    ? {...common, damages: ofDuties.shuffle([...DAMAGE_NAMES])}
    : {...common, alone: ofDuties.pick(others)};
}

/** Undefined: this run measures the memory of none. */
export function drawMeasuredGroup<Group extends {readonly calls: readonly PlannedCall[]}>(
  groups: readonly Group[],
  processCount: number,
  random: Random,
): Group | undefined {
  const fitting = groups.filter(
    (group) => requestCountOf([group]) <= RECORDED_REQUESTS_MAX && hasRepeatedCall(group.calls),
  );
  return fitting.length === 0 || random.below(MEMORY_ONE_IN * processCount) > 0 ? undefined : random.pick(fitting);
}
