// cluster/probes/processes/database-sizes.ts: the size in use is a part of the size of a database. Status reads the two one after
// the other, and a commit or a defragmentation can come between. So only a contradiction that stays is a finding.
import {after, type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {textOf} from '../../protocol/generator/bindings.ts';
import {RETRY_US, type Use} from './use.ts';

const METHOD = 'Maintenance/Status';
const RULE = {field: 'dbSizeInUse', promise: 'the size in use is a part of the size of the database'} as const;

export function* contradictingSizes(use: Use): Fiber<Finding[]> {
  const {env, waits} = use.site;
  for (const late = after(env.clock, waits.patienceUs); !late.ready(); yield* sleepUs(env.clock, RETRY_US)) {
    const status = yield* use.ask(METHOD);
    const bytesOf = (field: string): number => Number(textOf(status?.[field] ?? 0));
    if (bytesOf(RULE.field) <= bytesOf('dbSize')) return [];
  }
  return [finding('field-contradicts-documentation', {member: use.member, method: METHOD, ...RULE})];
}
