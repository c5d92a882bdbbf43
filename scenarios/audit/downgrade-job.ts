// scenarios/audit/downgrade-job.ts: a downgrade job that is enabled and cancelled, in the audit of members. A healthy cluster answers each request at once.
// etcd documentation: "Downgrade etcd from 3.6 to 3.5".

import type {Fiber} from '../../base/env/fiber.ts';
import {isSince, releaseOf} from '../../server-core/release/release.ts';
import type {Auditor} from './auditor.ts';

/** Throws WrongResult. */
export function* auditDowngradeJob(auditor: Auditor): Fiber<void> {
  const {release, settings} = auditor.cluster;
  if (!isSince(release, '3.6.0')) return;
  const to = `3.${releaseOf(release).minor - 1}`;
  for (const action of ['validate', 'enable', 'cancel'] as const) {
    const what = `the response to a request (Maintenance/Downgrade, ${action})`;
    yield* auditor.executeWithin(`downgrade-${action}`, what, {kind: 'downgrade', action, to}, 2 * settings.delayUsMax);
    // Each member has the job then, whichever gets the next request.
    yield* auditor.sync();
  }
  yield* auditor.execute([{kind: 'wait-healthy'}]);
}
