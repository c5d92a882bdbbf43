// commands/fidelity/boundaries/v2.ts: what shows the changes of the v2 API.
import type {V2_CHANGES} from '../../../server-core/release/ledger/v2.ts';
import type {Probe, Probes} from './probe.ts';
import type {Raw} from './raw.ts';

/** The flag is necessary from 3.4 on, and does not exist before 3.2. */
const withV2 = (show: (raw: Raw) => Promise<unknown>): Probe => ({
  flags: {'3.4:enable-v2': true, '3.5:enable-v2': true},
  show: async ({raw}) => show(await raw()),
});

const actionOf = (body: string): unknown => {
  const {action, node, errorCode, cause} = JSON.parse(body) as {
    readonly action?: string;
    readonly node?: {readonly dir?: boolean; readonly key: string; readonly value?: string};
    readonly errorCode?: number;
    readonly cause?: string;
  };
  return [action, node?.key, node?.value, node?.dir, errorCode, cause];
};

const OF_2 = {notShown: 'a change of etcd 2'};

export const V2_PROBES: Probes<typeof V2_CHANGES> = {
  savesAcl: OF_2,
  losesModifiedIndexes: OF_2,
  confusesV2Stats: OF_2,
  marksVersionJson: OF_2,
  namesMembershipErrors: OF_2,
  comparesExisting: OF_2,
  hasV2Auth: OF_2,
  readsFirstRoleOnly: OF_2,
  padsInOrderNames: OF_2,
  renewsV2Ttl: OF_2,
  emptiesComparedRefresh: OF_2,
  omitsRefreshes: OF_2,
  emptiesFilesAsDirectories: {notShown: 'every release with the v2 API does it'},
  hashesMissingPasswords: OF_2,
  miscountsV2Errors: OF_2,
  findsRemovedDirectories: OF_2,
  listsPermissions: OF_2,
  servesV2OnRequest: {show: async ({raw}) => (await (await raw()).v2('GET /v2/keys')).status},
  omitsV2Values: withV2(async (raw) => actionOf((await raw.v2('PUT /v2/keys/a?value=x&noValueOnSuccess=true')).body)),
  readsContentTypeParameters: withV2(async (raw) => {
    const {status} = await raw.v2('POST /v2/members', '{"peerURLs":["http://10.0.0.9:2380"]}');
    return status;
  }),
  losesWatchedKey: withV2(async (raw) => {
    const first = await raw.v2('PUT /v2/keys/b?value=x');
    await raw.v2('PUT /v2/keys/a?value=y');
    const index = (JSON.parse(first.body) as {readonly node: {readonly modifiedIndex: number}}).node.modifiedIndex;
    const watched = raw.v2(`GET /v2/keys/a?wait=true&recursive=true&waitIndex=${index}`);
    await raw.v2('PUT /v2/keys/c?value=z');
    await raw.v2('PUT /v2/keys/a?value=z');
    return actionOf((await watched).body);
  }),
  marksExpiredDirectories: withV2(async (raw) => {
    await raw.v2('PUT /v2/keys/d?dir=true&ttl=1');
    return actionOf((await raw.v2('GET /v2/keys/d?wait=true')).body);
  }),
  updatesV2Directories: withV2(async (raw) => {
    await raw.v2('PUT /v2/keys/d?dir=true');
    return actionOf((await raw.v2('PUT /v2/keys/d?prevExist=true&ttl=9')).body);
  }),
};
