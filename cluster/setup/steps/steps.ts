// cluster/setup/steps/steps.ts: what an operator does to a cluster, as data: one step after the other, each when the one before is done.
// Members are named m1, m2, …; the initial members come first. `leader` and `follower` are resolved when the step starts, `same` is the
// member of the step before. step-problems.ts finds steps that cannot work.

import {z} from 'zod';
import {memberReleaseProblem, normalizeRelease} from '../../../server-core/release/released.ts';
import {TIME_US_MAX} from '../limits.ts';
import {AUDIT_PARTS, CALL_ROUTES} from './audit-settings.ts';

/** A cluster has members m1 to m99, including those that join later. */
const MEMBER_COUNT_MAX = 99;

const draw = z.int().min(0);
const auditPartsSchema = z.record(z.string(), z.array(z.union([draw, z.tuple([draw, z.string()])])));
const callChangeSchema = z.strictObject({
  isOmitted: z.literal(true).optional(),
  without: z.array(z.string()).optional(),
  member: z
    .string()
    .regex(/^m[1-9]\d?$/)
    .optional(),
  tokenHeader: z
    .string()
    .regex(/^[a-z-]+$/)
    .optional(),
  route: z.enum(CALL_ROUTES).optional(),
});

/** A supported release. A `v` in front, as in etcd's tags, is removed. */
export const releaseSchema = z
  .string()
  .overwrite(normalizeRelease)
  .superRefine((release, context) => {
    const problem = memberReleaseProblem(release, 'v2-and-v3');
    if (problem !== undefined) context.addIssue({code: 'custom', message: problem});
  })
  .meta({examples: ['3.5.16'], pattern: String.raw`^v?\d{1,2}\.\d{1,3}\.\d{1,3}([-+][\w.+-]+)?$`});

const member = z
  .string()
  .regex(/^(m[1-9]\d?|leader|follower|same)$/)
  .meta({examples: ['m1', 'leader', 'follower', 'same']});
const newMember = z
  .string()
  .regex(/^m[1-9]\d?$/)
  .meta({examples: ['m4']});
const minor = z
  .string()
  .overwrite(normalizeRelease)
  .regex(/^3\.\d{1,2}(\.\d{1,2})?$/)
  .meta({examples: ['3.5']});

/** The name of a step, for faults that begin with it. */
export const labelSchema = z
  .string()
  .regex(/^\w[\w.-]{0,63}$/)
  .meta({examples: ['second-restart']});

/** `atUs`: the step starts at this time at the earliest; absent: when the step before is done. */
const when = {atUs: z.int().min(0).max(TIME_US_MAX).optional(), label: labelSchema.optional()};
/** An error message of etcd that the step must cause. The run continues after it, and fails without it. */
const refusable = {refused: z.string().min(1).optional()};
/** A member that the step causes to exit, with a part of its last message. */
const ending = z.strictObject({member: newMember, text: z.string().min(1)});
/** Exits that the step must cause. The run continues after them, and fails without them. */
const deadly = {ends: z.array(ending).max(MEMBER_COUNT_MAX).optional()};

/** A kind of step; `atUs` and `label` are in all of them. */
const step = <Kind extends string, Fields extends z.core.$ZodLooseShape>(kind: Kind, fields: Fields, meaning: string) =>
  z.strictObject({kind: z.literal(kind), ...fields, ...when}).describe(meaning);

const release = releaseSchema;

const SENT_ACTIONS = [
  'put',
  'get',
  'watch',
  'compact',
  'defragment',
  'snapshot',
  'hash',
  'lease',
  'update-member',
  'move-leader',
] as const;

export const stepSchema = z.discriminatedUnion('kind', [
  step('stop', {member}, 'SIGTERM; the supervisor does not restart the member'),
  step('kill', {member}, 'SIGKILL; the supervisor does not restart the member'),
  step('replace-binary', {member, release}, 'the next start runs this release'),
  step(
    'start',
    {member, ...deadly, endsCountMin: z.int().min(0).max(MEMBER_COUNT_MAX).optional(), ...refusable},
    'starts a member; with endsCountMin, at least this number of the members in ends exits, else all',
  ),
  step('restart', {member}, 'SIGTERM, then a start'),
  step(
    'add',
    {member: newMember, release, learner: z.boolean(), through: newMember.optional(), ...deadly, ...refusable},
    'MemberAdd for a new member, sent to `through` or any member; a later step starts the new one',
  ),
  step('promote', {member: newMember, ...refusable}, 'MemberPromote, repeated while the learner lags'),
  step('remove', {member, ...refusable}, 'MemberRemove; the process exits and stays down'),
  step('replace-member', {member, by: newMember, release}, 'removes a member, adds a new one and starts it'),
  step('update-peer-url', {member}, 'MemberUpdate: from now on, the other members reach this one at another URL'),
  step('move-leader', {to: member, ...refusable}, 'moves leadership'),
  step('defragment', {member}, 'defragments the database of one member'),
  step('compact', {physical: z.boolean()}, 'compaction at the newest revision that the operator reads'),
  step(
    'downgrade',
    {action: z.enum(['validate', 'enable', 'cancel']), to: minor, ...refusable},
    'a downgrade request to the cluster',
  ),
  step('wait-downgrade-ready', {}, 'waits until cluster version and storage versions are those of the downgrade'),
  step(
    'wait-healthy',
    {each: z.boolean().optional()},
    'waits until all endpoints are healthy, and member lists and versions are as expected. each: also until every member, learners too, has applied the log and answers what its role allows',
  ),
  step(
    'traffic',
    {flow: z.enum(['pause', 'resume'])},
    'pause: clients send no more requests, and the step waits for their open ones',
  ),
  step('snapshot-save', {member}, 'saves a snapshot of one member; the operator keeps the last one'),
  step(
    'snapshot-restore',
    {
      members: z.array(newMember).min(1).max(MEMBER_COUNT_MAX),
      release,
      bumpRevision: z.int().min(1).max(1_000_000_000_000).optional(),
      markCompacted: z.boolean().optional(),
      ...deadly,
      ...refusable,
    },
    'removes all members for good and starts a new cluster from the last snapshot; --bump-revision and --mark-compacted go together',
  ),
  step(
    'migrate',
    {members: z.array(newMember).min(1).max(MEMBER_COUNT_MAX), noTtl: z.boolean().optional()},
    '`etcdctl migrate`: copies keys of the v2 API to the v3 store of these members, while all members are down; noTtl omits keys with a time to live',
  ),
  step(
    'backup-save',
    {member, withV3: z.boolean().optional()},
    '`etcdctl backup` of one member, for data of the v2 API; the operator keeps the last one. withV3: the database, too; the member must be down',
  ),
  step(
    'backup-restore',
    {member: newMember, release},
    'removes all members for good and starts this new one on the last backup, with --force-new-cluster',
  ),
  step(
    'spend-revisions',
    {count: z.int().min(2).max(100_000).multipleOf(2)},
    'the operator puts and deletes a key of its own until the revision has advanced by count',
  ),
  step(
    'force-new-cluster',
    {member: newMember},
    'removes all other members for good and starts this one, which was stopped, with --force-new-cluster',
  ),
  step(
    'damage-value',
    {member},
    'the operator writes a key of its own and stops the member; one bit of the value changes in its database, and clients no longer use it',
  ),
  step('wait-corrupt-alarm', {}, 'waits until the members have found that their data differs'),
  step('raise-alarm', {member}, 'raises the alarm NOSPACE in the name of this member, as a full database does'),
  step('disarm-alarms', {}, '`etcdctl alarm disarm`'),
  step(
    'read-history',
    {member},
    'waits until this voter has caught up; then the operator reads and watches old revisions there, from the last compaction on',
  ),
  step(
    'send',
    {
      member,
      action: z.enum(SENT_ACTIONS),
      us: z.int().min(1).max(TIME_US_MAX),
      count: z.int().min(1).max(100_000).optional(),
      to: newMember.optional(),
    },
    'sends a request to this member, and the next step starts at once; the client cancels it after us. put: count writes in a row; lease: one of 2 s with a key, left to expire; update-member: to the URL that it has; move-leader: needs `to`',
  ),
  step(
    'audit',
    {
      part: z.enum(AUDIT_PARTS),
      rounds: z.int().min(1).max(100),
      only: auditPartsSchema.optional(),
      calls: z.record(z.string(), callChangeSchema).optional(),
      lastCall: z.string().optional(),
    },
    'tests a part of the API while other clients pause: each request has one right result. Members restart after each round. The shrinker writes the rest. only: the parts of the audit that remain, with what each has drawn; calls: those that are omitted or changed; lastCall: the audit ends after it',
  ),
  step('wait', {us: z.int().min(1).max(TIME_US_MAX)}, 'waits for a time'),
]);

export type Step = z.infer<typeof stepSchema>;
export type StepKind = Step['kind'];
export const STEP_KINDS: readonly StepKind[] = stepSchema.options.map(({shape}) => shape.kind.value);
export type StepOf<Kind extends StepKind> = Extract<Step, {kind: Kind}>;

/** The step that the operator executes now, and the member that it is about; of several that are restored, the first. */
export interface CurrentStep {
  readonly kind: StepKind;
  readonly member: string | undefined;
  readonly label?: string | undefined;
}

/** The member that a step is about, as the step names it; undefined: none. */
export const nameInStep = (step: Step): string | undefined =>
  step.kind === 'move-leader' ? step.to : 'member' in step ? step.member : undefined;

/** Names of the members that steps add to these initial ones, in order. */
export const joiningNames = (steps: readonly Step[], initialMembers: readonly string[]): string[] =>
  [...new Set(steps.flatMap(joinersOf))].filter((name) => !initialMembers.includes(name));

/** Names of the members that a step adds. */
export function joinersOf(step: Step): readonly string[] {
  switch (step.kind) {
    case 'add':
      return [step.member];
    case 'replace-member':
      return [step.by];
    case 'backup-restore':
      return [step.member];
    case 'snapshot-restore':
      return step.refused === undefined ? step.members : [];
    default:
      return [];
  }
}
