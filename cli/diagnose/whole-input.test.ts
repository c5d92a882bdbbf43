// The versions and the other lines of the input decide between causes with one message, and choose the advice.
import {expect, test} from 'vitest';
import {fittingCauses} from '../../commands/diagnose/rank.ts';
import {allPhrases, readSignatures} from '../../commands/diagnose/signatures.ts';
import {situationOf} from '../../commands/diagnose/situation.ts';
import {examine} from '../../deployment/examination/examine.ts';
import {evidenceIn} from '../../deployment/examination/logs/evidence.ts';
import {logFactsOf} from '../../deployment/examination/logs/logged-member.ts';
import {notesOnLogs} from '../recover/recover-logs.ts';
import {diagnosisOf} from './diagnosis.ts';

const signatures = readSignatures();

const read = (...logs: string[][]) =>
  evidenceIn(
    logs.map((lines, at) => ({name: `m${at + 1}`, open: () => [Buffer.from(lines.join('\n'))]})),
    allPhrases(signatures),
  );

async function causesOf(...logs: string[][]) {
  const situation = situationOf(await read(...logs));
  return diagnosisOf(situation, fittingCauses(situation, signatures)).causes;
}

const json = (level, msg, fields = {}) => JSON.stringify({level, ts: '2026-01-01T00:00:00Z', msg, ...fields});
const start = (release) => json('info', 'starting an etcd server', {'etcd-version': release});
const version = (minor) => json('info', 'set cluster version from store', {'cluster-version': minor});
const FUTURE = 'mvcc: required revision is a future revision';
const compactions = (...revisions) =>
  revisions.map((one) =>
    json('warn', 'failed to apply request', {request: `compaction:<revision:${one} > `, error: FUTURE}),
  );
const NO_SPACE = json('warn', 'alarm raised', {alarm: 'NOSPACE'});
const UNMARSHAL = 'panic: unmarshal should never fail (proto: cannot parse invalid wire-format data)';
const NO_DATABASE = json('panic', 'failed to recover v3 backend from snapshot', {
  error: "failed to find database snapshot file (snap: snapshot file doesn't exist)",
});
const INCOMPATIBLE = json('fatal', 'discovery failed', {error: 'incompatible with current running cluster'});
const MISMATCH = json('fatal', 'discovery failed', {error: '1a2b found data inconsistency with peers'});
const TOKEN = 'Error: etcdserver: invalid auth token';
const SIGNAL = json('info', 'received signal; shutting down', {signal: 'terminated'});

test.each([
  ['etcd-version: 3.7.1\ncluster-version: 3.5', '3.7.1', '3.5'],
  ['**etcd Version**: v3.7.1, and the cluster version is 3.5.0', '3.7.1', '3.5'],
  ['{"etcdserver":"3.7.1","etcdcluster":"3.5.0"}', '3.7.1', '3.5'],
  ['etcd_server_version{server_version="3.7.1"} 1\netcd_cluster_version{cluster_version="3.5"} 1', '3.7.1', '3.5'],
  ['image: example.com/etcd:3.7.1-0\nclusterVersion: 3.5', '3.7.1', '3.5'],
  ['We run etcd v3.7.', '3.7', undefined],
  ['starting server... [version: 3.4.23, cluster version: 3.3]', '3.4.23', '3.3'],
  ['membership: updated the cluster version from 3.3 to 3.4', undefined, '3.4'],
  [json('info', 'updated cluster version', {from: '3.5', to: '3.6'}), undefined, '3.6'],
  [[start('3.6.1'), version('3.6'), version('3.4')].join('\n'), '3.6.1', '3.6'],
  [[version('3.6'), start('3.5.16'), version('3.5')].join('\n'), '3.5.16', '3.5'],
  [
    json('warn', 'it ends in etcd v3.7.0', {'remote-peer-server-version': '3.6.0', 'target-cluster-version': '3.4'}),
    undefined,
    undefined,
  ],
  ['dial etcd 3.5.16.2; etcdctl version: 3.5.16; go.etcd.io/etcd/client/v3@v3.5.16', undefined, undefined],
])('the versions in %j', async (text, release, clusterVersion) => {
  const facts = logFactsOf((await read([text])).members);
  expect([facts.releases[0]?.release, facts.clusterVersion]).toEqual([release, clusterVersion]);
});

test('an alarm lasts until it is disarmed', async () => {
  const {members} = await read([NO_SPACE], [NO_SPACE, json('warn', 'alarm disarmed', {alarm: 'NOSPACE'})]);
  expect(logFactsOf(members).alarms).toEqual([{member: 'm1', alarm: 'NOSPACE'}]);
});

test.each<[(string | undefined)[], ...string[][]]>([
  [['damaged-wal'], [UNMARSHAL]],
  [
    ['damaged-wal', undefined],
    [version('3.4'), UNMARSHAL],
  ],
  [['damaged-wal'], [start('3.7.5'), version('3.7'), UNMARSHAL]],
  [
    ['v2-entries-in-3.7', 'damaged-wal'],
    [start('3.7.1'), version('3.6'), UNMARSHAL],
  ],
  [
    ['skipped-minor', 'v2-entries-in-3.7'],
    [start('3.7.1'), version('3.5'), UNMARSHAL],
  ],
  [['skipped-minor', '12988'], [start('3.4.35'), 'panic: not implemented'], [start('3.6.1')]],
  [['auth-status-in-3.4'], [start('3.4.23'), 'panic: not implemented'], [start('3.5.16')]],
  [[undefined], [start('3.4.23'), 'panic: not implemented']],
  [[undefined], [start('3.6.1'), version('3.0')]],
  [[undefined], [start('3.4.23'), version('3.4')], [start('3.6.1'), version('3.6')]],
  [
    ['14382', 'missing-database'],
    [start('3.5.4'), NO_DATABASE],
  ],
  [['missing-database'], [start('3.5.4'), start('3.5.16'), NO_DATABASE]],
  [['disk-full'], [start('3.5.4'), json('warn', 'no space left on device'), NO_DATABASE]],
  [['older-binary'], [start('3.5.16'), INCOMPATIBLE]],
  [['join-during-downgrade'], [start('3.5.16'), INCOMPATIBLE], [json('info', 'The server is ready to downgrade')]],
  [['invalid-token'], [start('3.4.35')], [TOKEN]],
  [['tokens-of-two-releases'], [start('3.4.35')], [start('3.5.16')], [TOKEN]],
  [
    ['13766', 'members-differ'],
    [start('3.5.1'), MISMATCH],
  ],
  [['members-differ', undefined], [MISMATCH]],
  [
    ['members-differ', 'quota'],
    [NO_SPACE, ...compactions(10, 20, 30)],
  ],
  [['members-differ', 'quota'], [...compactions(10, 20, 30), NO_SPACE], [NO_SPACE]],
  [['quota', undefined], [...compactions(10, 20, 30), NO_SPACE], compactions(10, 20, 30)],
  [
    ['quota', undefined],
    [...compactions(99, 99, 99, 50), NO_SPACE],
  ],
  [
    ['future-revision', undefined],
    [...compactions(99), `Error: etcdserver: ${FUTURE}`],
  ],
  [['other-id'], [json('warn', 'ignored streaming request; ID mismatch'), SIGNAL]],
])('the causes begin with %j (%#)', async (ids, ...logs) => {
  const causes = await causesOf(...logs);
  expect(ids.map((_, at) => causes[at]?.id)).toEqual(ids);
});

test.each([
  ['20340', "panic: raftAttributes key doesn't exist"],
  ['address-in-use', json('fatal', 'discovery failed', {error: 'bind: address already in use'})],
])('a lost quorum follows from the exit for %s', async (id, exit) =>
  expect(await causesOf([start('3.6.1'), exit], [json('info', '1a2b is starting a new election')])).toMatchObject([
    {id},
    {id: 'no-quorum', follows: id},
  ]),
);

const notFound = (path) => `Failed to get list of machines from http://m1:2379${path}: 404 page not found`;

test.each([
  [[start('3.4.23'), notFound('/v3alpha')], /3.0 to 3.3 have the gateway under \/v3alpha.*use \/v3,/],
  [[start('3.3.25'), notFound('/v3')], /use \/v3beta,/],
  [[start('3.5.16'), notFound('/v3')], /enable-grpc-gateway/],
  [[start('3.5.16'), notFound('/v2')], /--enable-v2=true/],
  [[start('2.9.1'), notFound('/v3alpha')], /use \/v3,/],
  [[start('3.4.23'), notFound('/v3alpha')], /\. 3\.4\.23 has it under/],
  [[notFound('/v3alpha')], /The newest release that etcdsim knows, [\d.]+, has it under/],
  [['flag provided but not defined: -enable-v2'], /The newest release that etcdsim knows, [\d.]+, has nothing/],
  [[start('3.6.1'), notFound('/v2')], /No flag/],
  [['flag provided but not defined: -experimental-initial-corrupt-check'], /--feature-gates=InitialCorruptCheck=true/],
  [[start('3.5.16'), SIGNAL], /^If you have stopped it yourself(?!.*cgroup)/],
  [[start('3.5.16'), json('info', 'TLS', {cert: '/etc/kubernetes/pki/etcd/peer.crt'}), SIGNAL], /cgroup/],
])('the advice fits the input (%#)', async (log, advice) => {
  const [{check, remedy}] = await causesOf(log);
  expect(`${check} ${remedy}`).toMatch(advice);
});

test('recover ranks with the cluster version of the data', async () => {
  const evidence = await read([start('3.7.1'), UNMARSHAL]);
  const storedFacts = {sources: [], cannotShow: [], clusterVersion: '3.5.0'};
  expect(notesOnLogs(evidence, examine({storedFacts, logs: logFactsOf(evidence.members)}))[0]).toContain(
    'skipped a minor',
  );
});
