// deployment/plan/shell/checks.ts: what the checks of the steps need besides machine-checks.sh and member-checks.sh.

import type {Command} from '../lines.ts';
import {word} from '../lines.ts';
import type {Site} from '../site.ts';

/** The key that checks read, write and delete. */
export const PROBE_KEY = 'etcdsim-recover';

/** A member does not come back with an expired certificate, whatever its data is. `ofMember`: the paths of its own. */
export function certificateChecks(tls: Site['tls'], ofMember: readonly (string | undefined)[]): Command[] {
  const ofClient = typeof tls === 'object' ? ['"$ETCDCTL_CACERT"', ...(tls.client ? ['"$ETCDCTL_CERT"'] : [])] : [];
  const own = new Set(ofMember.flatMap((path) => (path?.startsWith('/') === true ? [word(path)] : [])));
  if (ofClient.length + own.size === 0) return [];
  return [['has_certificates', ...ofClient, ...own], ...(ofClient.length > 1 ? ['has_client_key'] : [])];
}
