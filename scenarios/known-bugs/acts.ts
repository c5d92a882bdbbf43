// scenarios/known-bugs/acts.ts: the known bugs that report their acts (base/act.ts), by id.
import type {ActRule} from './act-rule.ts';

export const ACT_RULES: Readonly<Record<string, ActRule>> = {
  13766: {
    say: ({member, entry}) =>
      `${member} commits its database with the index of ${entry}, but without the data of that entry, which it will skip after a restart`,
  },
  15247: {
    same: ['lease'],
    say: ({member, lease, how}) =>
      how === 'renew'
        ? `${member} has stood still, and renews ${lease} without checking that it is still the leader`
        : `${member}, the former leader, revokes ${lease} by its own outdated expiry time, without checking that it still leads`,
  },
  18667: {
    say: ({member, keys}) =>
      `${member} has no waiting client, so it removes the read of ${keys} from a transaction and executes the rest; the member that checks this read rejects the whole transaction`,
  },
};
