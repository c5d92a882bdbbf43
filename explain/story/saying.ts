// explain/story/saying.ts: a finding in one short sentence, for the places of a story that have no events around it.

import type {CheckName} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {cutInside} from './causality/phrases.ts';
import {withoutPadding} from './seen.ts';

/** The rest of a longer message is a dump of some request or state. */
const LENGTH_MAX = 240;
/** The briefs of other checks continue a sentence. */
const WITH_WHOLE_BRIEF: readonly CheckName[] = ['audit', 'linearizability', 'durability', 'serializable-read'];

export function sayingOf({rule, check, member, error, message, brief = message}: Finding): string {
  // The message of an exit also names the simulated goroutine.
  const exit = rule === 'member-exited' && error !== undefined ? `${member} exits: ${error}` : undefined;
  return cutInside(withoutPadding(exit ?? (WITH_WHOLE_BRIEF.includes(check) ? brief : message)), LENGTH_MAX);
}
