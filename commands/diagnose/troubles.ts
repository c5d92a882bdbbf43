// commands/diagnose/troubles.ts: all ordinary causes, and the runs of healthy clusters whose lines are no evidence.
// After a change, run `npm run tool -- log-signatures`.
import {isSince} from '../../server-core/release/release.ts';
import type {Provocation, Trouble} from './trouble.ts';
import {CERTIFICATE_TROUBLES} from './troubles/certificates.ts';
import {CONNECTION_TROUBLES} from './troubles/connections.ts';
import {FILE_TROUBLES} from './troubles/files.ts';
import {LAUNCH_TROUBLES} from './troubles/launch.ts';
import {MACHINE_TROUBLES} from './troubles/machine.ts';
import {MEMBER_TROUBLES} from './troubles/members.ts';
import {OPERATION_TROUBLES} from './troubles/operation.ts';
import {REQUEST_TROUBLES} from './troubles/requests.ts';
import {SETTING_TROUBLES} from './troubles/settings.ts';
import {SYMPTOM_TROUBLES} from './troubles/symptoms.ts';
import {TOOL_TROUBLES} from './troubles/tools.ts';
import {WRAPPER_TROUBLES} from './troubles/wrappers.ts';

export const TROUBLES: ReadonlyMap<string, Trouble> = new Map<string, Trouble>(
  Object.entries({
    ...SETTING_TROUBLES,
    ...MEMBER_TROUBLES,
    ...FILE_TROUBLES,
    ...OPERATION_TROUBLES,
    ...REQUEST_TROUBLES,
    ...CERTIFICATE_TROUBLES,
    ...MACHINE_TROUBLES,
    ...WRAPPER_TROUBLES,
    ...TOOL_TROUBLES,
    ...LAUNCH_TROUBLES,
    ...CONNECTION_TROUBLES,
    ...SYMPTOM_TROUBLES,
  }),
);

/** The virtual clock runs no older binary. */
const OLDEST_BINARY = '3.3.0';

export const canRunOn = ({since = OLDEST_BINARY, before}: Provocation, release: string): boolean =>
  isSince(release, since) && (before === undefined || !isSince(release, before));

/** Each member is away for a while, in each way, while the others keep their quorum. */
const restarts: Provocation['run'] = async ({cluster, write}) => {
  const ways = ['stop', 'kill', 'powerOff'] as const;
  for (const [i, member] of cluster.members.entries()) {
    await member[ways[i] ?? 'stop']();
    await cluster.sleep('7s');
    await write(12);
    await member.start();
    await member.http('/health');
  }
  await (await cluster.leader()).restart();
  await cluster.healthy();
};

export const HEALTHY_RUNS: readonly Provocation[] = [
  {members: 3, flags: {'snapshot-count': 10}, run: restarts},
  {members: 3, hasPeerTls: true, run: restarts},
  {
    members: 3,
    run: async ({cluster, client, first, write}) => {
      await write(5);
      await client.compact({revision: 3});
      await client.put('missing', '', {ignoreValue: true}).catch(() => undefined);
      await first.client.defragment();
      await first.snapshot();
      await cluster.sleep('6s');
      await cluster.addMember('m4');
      await cluster.sleep('6s');
      await first.client.userAdd({name: 'root', password: 'secret'});
      const leader = await cluster.leader();
      for (const member of await cluster.followers()) await member.stop();
      await cluster.sleep('300ms');
      await leader.stop();
      await Promise.all(cluster.members.map((member) => member.start()));
    },
  },
  // Members of a new cluster start one after the other, and one is stopped while it waits.
  {
    members: 3,
    run: async ({cluster, first, restart}) => {
      for (const member of cluster.members) await member.kill();
      for (const member of cluster.members) await member.wipe();
      await restart(first);
      for (const member of cluster.members) await restart(member);
    },
  },
  {
    members: 3,
    flags: {'experimental-initial-corrupt-check': true, 'experimental-corrupt-check-time': '3s'},
    run: restarts,
  },
  // Settings and files that etcd warns about, and that do no harm.
  {
    run: async ({first, restart}) => {
      await first.stop();
      first.files.write('member/wal/1.tmp', new Uint8Array());
      first.files.write('member/wal/other', new Uint8Array());
      first.files.setPermissions(0o755);
      await restart(first, {flags: {'peer-auto-tls': 'true', 'auto-tls': 'true'}, variables: {ETCD_OTHER: '1'}});
    },
  },
  {
    hasPeerTls: true,
    run: ({first, restart}) =>
      restart(first, {flags: {'listen-peer-urls': 'http://0.0.0.0:2380', 'peer-auto-tls': 'true'}}),
  },
  {since: '3.4.0', before: '3.6.0', flags: {'enable-v2': true}, run: ({write}) => write(1)},
];
