// scenarios/audit/database-sizes.ts: the size in use is a part of the size of a database. Status reads the two one after
// the other, and a commit or a defragmentation can come between. So only a contradiction that stays is a finding.
import {after, type Fiber} from '../../base/env/fiber.ts';
import {finding} from '../../history/findings/finding.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {type Auditor, RETRY_US} from './auditor.ts';

const METHOD = 'Maintenance/Status';
const RULE = {field: 'dbSizeInUse', promise: 'the size in use is a part of the size of the database'} as const;

export function* auditSizes(auditor: Auditor): Fiber<void> {
  const member = auditor.memberFor('member');
  const late = after(auditor.env.clock, auditor.cluster.waits.patienceUs);
  for (; !late.ready(); yield* auditor.sleep(RETRY_US)) {
    const {dbSize, dbSizeInUse} = yield* auditor.ask<StatusResponse>(METHOD, {}, {member});
    if (dbSizeInUse <= dbSize) return;
  }
  auditor.report(finding('field-contradicts-documentation', {member, method: METHOD, ...RULE}));
}
