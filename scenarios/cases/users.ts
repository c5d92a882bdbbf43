// scenarios/cases/users.ts: authentication, for the cases about users and permissions.
import type {Client, Context, Member, Permission} from 'etcdsim';

/** A new client of this user, of all members or of one. */
export type ClientOf = (name: 'root' | 'alice', member?: Member) => Client;

/** Creates the users root and alice, each with a role of its name, and enables authentication. `perm` is the only permission of alice. */
export async function enableAuth(
  {cluster, client}: Pick<Context, 'cluster' | 'client'>,
  perm?: Permission,
): Promise<ClientOf> {
  for (const name of ['root', 'alice']) {
    await client.userAdd({name, password: 'pw'});
    await client.roleAdd({name});
    await client.userGrantRole({user: name, role: name});
  }
  await client.roleGrantPermission({name: 'root', perm: {type: 'readwrite', key: 'a', rangeEnd: 'z'}}); // up to 3.0.12, root needs it
  if (perm !== undefined) await client.roleGrantPermission({name: 'alice', perm});
  await client.authEnable();
  return (name, member) => cluster.client({name, password: 'pw', ...(member === undefined ? {} : {members: [member]})});
}
