// commands/fidelity/boundaries/maintenance.ts: what shows the changes of alarms, Status, MoveLeader and the start of the API.
import {deleteRangeRequest} from '../../../server-core/etcdserverpb/types.ts';
import type {MAINTENANCE_CHANGES} from '../../../server-core/release/ledger/maintenance.ts';
import type {Probe, Probes} from './probe.ts';

const NOSPACE = {action: 'activate', memberId: '0000000000000001', alarm: 'nospace'};

/** One field of Status, while an alarm is active. */
const status = (field: string): Probe => ({
  show: async ({client, raw}) => {
    await client.put('a', '1');
    const calls = await raw();
    await calls.call('Maintenance/Alarm', NOSPACE);
    const reply = await calls.call('Maintenance/Status');
    return typeof reply === 'string' ? reply : reply[field];
  },
});

export const MAINTENANCE_PROBES: Probes<typeof MAINTENANCE_CHANGES> = {
  opensApiAtOnce: {notShown: 'a call must arrive in the first milliseconds of a cluster'},
  detailsStatus: status('errors'),
  checksTransferTarget: {
    members: 3,
    show: async ({cluster}) => {
      // Longer than a request may take in the server: seven seconds.
      const client = cluster.client({members: [await cluster.leader()], timeout: '10s'});
      return client.moveLeader({targetId: '0000000000000009'});
    },
  },
  completesAlarmResponses: {
    show: async ({raw}) => {
      const reply = await (await raw()).call('Maintenance/Alarm');
      return typeof reply === 'string' ? reply : reply['header'] === undefined;
    },
  },
  bypassesAuthDuringAlarm: {
    show: async ({client, raw}) => {
      for (const name of ['root', 'u']) await client.userAdd({name, password: 'p'});
      await client.roleAdd({name: 'root'});
      await client.userGrantRole({user: 'root', role: 'root'});
      const calls = await raw();
      await client.authEnable();
      const tokenOf = async (name: string) => (await client.authenticate({name, password: 'p'})).token;
      await calls.call('Maintenance/Alarm', NOSPACE, {token: await tokenOf('root')});
      const reply = await calls.call('KV/DeleteRange', deleteRangeRequest('a'), {token: await tokenOf('u')});
      return typeof reply === 'string' ? reply : reply['deleted'];
    },
  },
  reportsStorage: {
    show: async ({raw}) => {
      const reply = await (await raw()).call('Maintenance/HashKV');
      return typeof reply === 'string' ? reply : reply['hashRevision'];
    },
  },
  reportsQuotaFlag: {
    show: async ({cluster, raw}) => {
      const quota = async () => Object(await (await raw()).call('Maintenance/Status')).dbSizeQuota;
      const byDefault = await quota();
      await cluster.members[0].restart({flags: {'quota-backend-bytes': 1_000_000_000}});
      return [byDefault, await quota()];
    },
  },
  printsWithProtobufGo: {
    show: async (context) => {
      const errors = await status('errors').show(context);
      // How many blanks protobuf-go puts between fields depends on the binary: internal/detrand.
      return Array.isArray(errors) ? errors.map((text) => String(text).replace(/ +(?=\S)/g, ' ')) : errors;
    },
  },
};
