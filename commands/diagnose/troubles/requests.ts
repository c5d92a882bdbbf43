// commands/diagnose/troubles/requests.ts: requests that a healthy cluster rejects.
import {copyFirst} from '../../../base/copy-first.ts';
import type {Client} from '../../../library/api/client.ts';
import type {Troubles} from '../trouble.ts';

const PASSWORD = 'secret';

/** With root, and with alice, who may do nothing. */
async function enableUsers(client: Client): Promise<void> {
  for (const name of ['root', 'alice']) await client.userAdd({name, password: PASSWORD});
  await client.roleAdd({name: 'root'});
  await client.userGrantRole({user: 'root', role: 'root'});
  await client.authEnable();
}

export const REQUEST_TROUBLES = {
  'large-request': {
    title: 'A request or a response is larger than etcd or its client accepts',
    check: 'The limits are --max-request-bytes, 1.5 MiB by default, and --max-txn-ops, 128 by default.',
    remedy:
      'Split the value or the transaction. If you raise a limit, do it on all members. If a response is too large, read in pages, or raise the limit of the client, which is often 4 MiB.',
    // etcd-io/etcd#13054, #11145, etcd-io/jetcd#745.
    reported: {
      other: ['trying to send message larger than max', 'grpc: message too large', 'message exceeds maximum size'],
    },
    provocations: [
      {
        flags: {'max-request-bytes': 1_000},
        run: async ({client, refused}) => {
          for (const size of [2_000, 600_000]) await refused(client.put('k', 'v'.repeat(size)));
          await refused(client.txn({then: Array.from({length: 129}, (_, i) => ({put: {key: `${i}`, value: ''}}))}));
        },
      },
    ],
  },
  'compacted-revision': {
    title: 'A client asks for a revision that was compacted',
    check:
      'It follows a watch or a paged read that fell behind, or two programs that both compact. The cluster is healthy.',
    remedy:
      'The client must read the keys again, and watch from the revision of that read. A longer retention makes it rarer.',
    provocations: [
      {
        run: async ({client, write, refused}) => {
          await write(3);
          await client.compact({revision: 3});
          await refused(client.get('k0', {revision: 2}));
        },
      },
    ],
  },
  'future-revision': {
    title: 'A client asks for a revision that the member has not reached',
    check:
      'The cluster was restored from an older backup, or the member lags. `etcdctl endpoint status --cluster -w json` shows the revisions.',
    remedy: `Restart the clients. ${copyFirst('At the next restore, add --bump-revision and --mark-compacted, so that clients notice it themselves.')}`,
    provocations: [{run: ({client, refused}) => refused(client.get('k', {revision: 100}))}],
  },
  'expired-lease': {
    title: 'A client uses a lease that has expired or was revoked',
    check: 'Its keep-alives did not arrive within the TTL: the client was paused or cut off, or the cluster was slow.',
    remedy: 'The client must grant a new lease and put its keys again. A longer TTL makes it rarer.',
    // A revocation that finds no lease is the second one for it, after the first has waited too long.
    reported: {except: ['lease_revoke', 'failed to revoke lease']},
    provocations: [{run: ({client, refused}) => refused(client.put('k', 'v', {lease: '0000000000000001'}))}],
  },
  'invalid-token': {
    title: "A client's token has expired, or the member does not know it",
    check:
      'A simple token ends after five minutes without use, and when its member restarts. A JWT ends after its TTL.',
    remedy:
      'The client must log in again, which newer clients do themselves. Use JWT or client certificates for long connections.',
    provocations: [
      {
        run: async ({cluster, client, first, refused}) => {
          await enableUsers(client);
          await refused(cluster.client({members: [first], token: 'unknown.1'}).get('k'));
        },
      },
    ],
  },
  'missing-login': {
    title: 'Authentication is enabled, and a client has no user, a wrong password or no permission',
    check:
      '`etcdctl auth status` and `user get NAME --detail` show what the cluster has. Passwords in old data win over those in new settings.',
    remedy: 'Give the client the right user, and that user a role for its keys.',
    provocations: [
      {
        run: async ({cluster, client, refused}) => {
          await enableUsers(client);
          await refused(cluster.client().get('k'));
          await refused(client.authenticate({name: 'alice', password: 'wrong'}));
          await refused(cluster.client({name: 'alice', password: PASSWORD}).put('k', 'v'));
        },
      },
    ],
  },
} satisfies Troubles;
