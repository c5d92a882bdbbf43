// history/operator-step-schema.ts: the fields of an operator's step in a record. Pages import only the type, so that they do not contain zod.
import {z} from 'zod';

const STEP_KINDS = [
  'stop',
  'kill',
  'pause',
  'continue',
  'power-off',
  'replace-binary',
  'start',
  'restart',
  'add',
  'promote',
  'remove',
  'replace-member',
  'update-peer-url',
  'move-leader',
  'defragment',
  'compact',
  'downgrade',
  'wait-downgrade-ready',
  'wait-healthy',
  'traffic',
  'snapshot-save',
  'snapshot-restore',
  // Of one member; a case starts the new cluster itself.
  'restore',
  'put-data',
  'migrate',
  'backup-save',
  'backup-restore',
  'spend-revisions',
  'force-new-cluster',
  'damage-value',
  'wait-corrupt-alarm',
  'raise-alarm',
  'disarm-alarms',
  'read-history',
  'send',
  'audit',
  'wait',
  // A request of a case that changes members or users.
  'call',
] as const;

/** The settings have the names that they have in the steps of a plan. What a step expects (`refused`, `ends`) is only in the plan. */
export const operatorStepSchema = z.strictObject({
  kind: z.enum(STEP_KINDS),
  /** As the step names it: also `leader`, `follower` or `same`. The note has the member that this meant. */
  member: z.string().optional(),
  members: z.array(z.string()).optional(),
  release: z.string().optional(),
  learner: z.boolean().optional(),
  /** The member that replaces `member`. */
  by: z.string().optional(),
  /** The next leader, or the version of a downgrade. */
  to: z.string().optional(),
  action: z.string().optional(),
  flow: z.string().optional(),
  physical: z.boolean().optional(),
  bumpRevision: z.int().optional(),
  markCompacted: z.boolean().optional(),
  noTtl: z.boolean().optional(),
  withV3: z.boolean().optional(),
  count: z.int().optional(),
  part: z.string().optional(),
  us: z.int().optional(),
  /** Of a call: `Auth`, and `UserAdd`. */
  service: z.string().optional(),
  method: z.string().optional(),
});
