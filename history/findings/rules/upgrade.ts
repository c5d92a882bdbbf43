// history/findings/rules/upgrade.ts: the rules for what the operator and the clients of `etcdsim upgrade` notice.
import {rule} from '../rule.ts';

const noticed = <Facts>(say: (facts: Facts & {readonly member: string}) => string) => rule('cluster-life', say);

interface Said {
  readonly error: string;
}
interface WithOther {
  readonly other: string;
}

export const UPGRADE_RULES = {
  'list-lacks-address': noticed<WithOther>(
    ({member, other}) => `${member} does not list ${other}, or with another address`,
  ),
  'list-has-other-size': noticed<{readonly seen: number; readonly wanted: number}>(
    ({member, seen, wanted}) => `${member} lists ${seen} members instead of ${wanted}`,
  ),
  'voter-listed-as-learner': noticed<WithOther>(
    ({member, other}) => `${member} lists the voting member ${other} as a learner`,
  ),
  'member-listed-without-name': noticed<unknown>(
    ({member}) => `${member} lists a healthy member without a name, as if it had never started`,
  ),
  'member-listed-without-url': noticed<unknown>(({member}) => `${member} lists a healthy member without client URLs`),
  'past-not-reached': rule(
    'cluster-life',
    ({release}: {readonly release: string | undefined}) =>
      `no simulated cluster comes to ${release} on the way of --was, so the next upgrade was not tried`,
    'unknown',
  ),
  'peers-rejected': rule('cluster-life', () => "the members keep rejecting each other's certificates"),
  'alarm-before-upgrade': rule('cluster-life', ({alarm}: {readonly alarm: string}) => `the alarm ${alarm} is set`),
  'tls-listener-fails': noticed<Said & {readonly release: string}>(
    ({member, release, error}) => `etcdctl ${release} cannot read from ${member} over TLS: ${error}`,
  ),
  'v2-write-rejected': noticed<Said>(({member, error}) => `${member} rejects a write of the v2 API: ${error}`),
  'v2-api-not-served': noticed<unknown>(
    ({member}) => `${member} answers "404 page not found" for the keys of the v2 API that the data contains`,
  ),
  'probe-not-served': noticed<{readonly path: string}>(
    ({member, path}) => `${member} answers "404 page not found" to the probe of ${path}`,
  ),
  'v2-key-not-removed': noticed<{readonly key: string}>(
    ({member, key}) => `${member} does not remove ${key} from the v2 API`,
  ),
  'last-v2-write-lost': noticed<Said>(({member, error}) => `${member} has lost a write of the v2 API: ${error}`),
  'created-v2-key-lost': noticed<unknown>(
    ({member}) => `${member} has lost a key that was created with prevExist=false`,
  ),
  'token-fails-across-releases': noticed<WithOther & Said>(
    ({member, other, error}) => `a client that is logged in cannot read from ${member} and ${other}: ${error}`,
  ),
  'long-lease-lost': noticed<unknown>(({member}) => `${member} has lost a lease`),
  'new-password-rejected': noticed<unknown>(
    ({member}) => `${member} rejects a password that was changed through another member`,
  ),
  'empty-password-accepted': noticed<unknown>(({member}) => `${member} accepts an empty password`),
};
