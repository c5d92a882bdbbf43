// scenarios/known-bugs/acts/auth.ts: what the acts of the known bugs in users, roles and tokens mean.
import type {ActRules} from '../act-rule.ts';

const TOKEN_PROBLEMS: Readonly<Record<string, string>> = {
  invalid: 'the token of its stream is invalid',
  missing: 'its stream has no token',
  outdated: 'the token of its stream is older than the last change of users and roles',
};

export const AUTH_ACTS: ActRules = {
  7165: {
    say: ({member, how}) =>
      how === 'revision'
        ? `${member} starts without reading its stored auth revision, and counts from the beginning`
        : `${member} starts without reading that authentication is enabled, so it checks no permissions`,
  },
  11414: {
    say: ({member, user}) => `${member} exits at the login of ${user}, whose record from 3.3 has no options`,
  },
  11418: {
    same: ['user'],
    say: ({member, user}) => `${member} stores ${user} without a password, because the request has no options`,
  },
  11651: {
    say: ({member, entry}) =>
      `${member} stores a change of users (${entry}) without its index, so after a crash it applies the change again, and its auth revision is ahead of its peers`,
  },
  11943: {
    same: ['user'],
    say: ({member, user}) =>
      `${member} does not read the hashed password that a newer member has sent for ${user}, and stores the empty password`,
  },
  12165: {
    same: ['user'],
    say: ({member, user}) =>
      `${member} rejects the login of ${user}, because the call carries the old token, which is invalid`,
  },
  12385: {
    same: ['user'],
    say: ({member, keys, how = 'invalid'}) =>
      `${member} denies the watch of ${keys} because ${TOKEN_PROBLEMS[how]}, but calls it "permission denied", so the client does not log in again`,
  },
  13172: {
    onlyFor: {snapshot: ['rebuilt-state-differs']},
    say: ({member, user, how}) => {
      const cause = `${member} has got its users in a snapshot, which did not start its store of tokens`;
      if (how === 'snapshot') return cause;
      return how === 'root'
        ? `${cause}, so it rejects its own token for revoking expired leases`
        : `${cause}, so it forgets the new token of ${user}`;
    },
  },
  13577: {
    say: ({member}) =>
      `${member} checks the token of a request although authentication is disabled, and finds it invalid`,
  },
  13883: {
    say: ({member, keys, user, how}) =>
      `${member} still uses the permissions that it had cached before a snapshot, and ${how} ${user} access to ${keys}, against the stored roles`,
  },
  14355: {
    say: ({member, keys, user}) =>
      `${member} has not loaded the permissions since its start, and denies ${user} access to ${keys}, against the stored roles`,
  },
  14571: {
    say: ({member, keys, user, how}) =>
      `${member} has not loaded the permissions of a received snapshot, and ${how} ${user} access to ${keys}, against the stored roles`,
  },
  14931: {
    say: ({member}) => `${member} exits at a signed JWT that has no user name or no revision`,
  },
  21845: {
    say: ({member, keys}) => `${member} adds a second permission for ${keys}, and keeps the old one`,
  },
  15294: {
    say: ({member, keys}) => `${member} stores a permission for ${keys}, although that range is empty`,
  },
  15512: {
    say: ({member, user}) =>
      `${member} exits when it applies a new password for ${user}, whose record from 3.3 has no options`,
  },
  17158: {
    same: ['user'],
    say: ({member, user}) => `${member} still finds ${user} in its read buffer, although the user is deleted`,
  },
  21516: {
    same: ['user'],
    say: ({member, user, how}) =>
      `${member} demands the role root of ${user} for the list of ${how === 'member-list' ? 'members' : 'alarms'}`,
  },
  21815: {
    same: ['user'],
    say: ({member, user}) => `${member} demands the role root of ${user} for its status`,
  },
  6359: {
    say: ({member, keys, user, how}) =>
      `${member} lets ${user} ${how} ${keys}, which is the end of its range and not part of it`,
  },
  7722: {
    say: ({member}) => `${member} exits at a request with a token, because it keeps no tokens`,
  },
  'txn-deletion-in-3.0': {
    say: ({member, keys, user}) =>
      `${member} does not check a deletion in a transaction, although ${user} has no permission to write ${keys}`,
  },
  '6ed56cd72': {
    say: ({member}) => `${member} exits at a request that needs the role root and has no token`,
  },
  'CVE-2023-32082': {
    same: ['user', 'lease'],
    say: ({member, keys, lease, user}) =>
      `${member} lists the keys of ${lease} without checking that ${user} may read ${keys}`,
  },
  'CVE-2026-33343': {
    say: ({member, keys, user, how}) =>
      `${member} does not check a nested transaction, in which ${user} has no permission to ${how} ${keys}`,
  },
  'CVE-2026-33413': {
    same: ['user'],
    say: ({member, user, how}) =>
      `${member} executes a call (${how}) for ${user} without the permission for it, because it does not check that`,
  },
  'CVE-2026-44283': {
    say: ({member, keys, lease, user, how}) =>
      how === 'lease'
        ? `${member} lets ${user} attach ${keys} to ${lease} in a transaction, without the permission to write the other keys of that lease`
        : `${member} returns the previous value of ${keys} from a put in a transaction, although ${user} has no permission to read it`,
  },
  'GHSA-xg4h': {
    same: ['user', 'key'],
    say: ({member, keys, user}) => `${member} checks only the first key of a watch, and lets ${user} watch ${keys}`,
  },
  'auth-status-in-3.4': {
    say: ({member, entry}) =>
      `${member} exits at ${entry}, an AuthStatus request of a newer member, which its release does not support`,
  },
  'tokens-of-two-releases': {
    same: ['user'],
    say: ({member, user}) =>
      `${member} rejects the token of ${user}: the member that gave it out has another release, which writes another index into it`,
  },
};
