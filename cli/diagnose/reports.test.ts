// Lines of the kinds that public reports have: of other programs, vague, or cut short.
import {expect, test} from 'vitest';
import {fittingCauses} from '../../commands/diagnose/rank.ts';
import {allPhrases, readSignatures} from '../../commands/diagnose/signatures.ts';
import {situationOf} from '../../commands/diagnose/situation.ts';
import {evidenceIn} from '../../deployment/examination/logs/evidence.ts';
import {diagnosisLines, diagnosisOf} from './diagnosis.ts';

const signatures = readSignatures();

async function diagnosed(...lines: string[]): Promise<ReturnType<typeof diagnosisOf>> {
  const source = {name: 'log', open: () => [Buffer.from(lines.join('\n'))]};
  const evidence = await evidenceIn([source], allPhrases(signatures));
  return diagnosisOf(evidence, fittingCauses(situationOf(evidence), signatures));
}

const logrus = (message: string): string => `time="2026-01-01T00:00:00Z" level=error msg="${message}"`;
const dial = (error: string): string => logrus(`Failed to test etcd connection: Error while dialing: ${error}`);
const REFUSED = dial('dial tcp 127.0.0.1:2379: connect: connection refused');
const TIMED_OUT = logrus('etcdserver: request timed out');
const rejections = (indexes: number[]): string[] =>
  indexes.map(
    (index) => `2026/01/01 00:00:00 raft: a1 received msgApp rejection(lastindex: ${index}) from b2 for index 90`,
  );

test.each<[string | undefined, string[]]>([
  ['nothing-listens', [REFUSED]],
  ['unreachable-endpoint', [dial('dial tcp 192.0.2.1:2379: i/o timeout')]],
  ['unknown-host', [dial('dial tcp: lookup m1: no such host')]],
  ['bad-endpoint', [dial('unsupported protocol scheme')]],
  ['failed-handshake', [dial('authentication handshake failed: EOF')]],
  ['unknown-ca', [dial('authentication handshake failed: x509: certificate signed by unknown authority')]],
  [undefined, [logrus('dial tcp 127.0.0.1:6443: connect: connection refused')]],
  ['no-etcd-pod', [REFUSED, logrus('Kubelet exited: exit status 1')]],
  ['disk-full', [logrus('write: no space left on device'), REFUSED]],
  ['request-timeout', [TIMED_OUT]],
  ['slow-disk', [TIMED_OUT, logrus('slow fdatasync')]],
  ['lost-log', [...rejections([7, 7, 7, 7]), TIMED_OUT]],
  [undefined, rejections([9, 8, 7, 6])],
  ['late-renewal', [logrus('requested lease not found'), logrus('Proxy disconnected from etcd')]],
  ['missing-api', ['ERROR: Failed to get list of machines from http://m1:2379/v2: 404 page not found']],
  ['no-answer', ['FATA[0001] Failed to bring up Etcd Plane: Etcd Cluster is not healthy']],
  ['out-of-memory', ['kernel: Task in /a killed as a result of limit of /a']],
  ['failed-script', ['/start.sh: line 3: NAME: unbound variable']],
  ['missing-command', ['exec: "--name": executable file not found in $PATH']],
  ['directory-mode', [logrus('cannot access data directory: /d exist without desired file permission')]],
  ['two-bootstraps', ['error verifying flags, multiple discovery or bootstrap flags are set']],
])('the first cause is %s (%#)', async (id, lines) => expect((await diagnosed(...lines)).causes[0]?.id).toBe(id));

test('a cause names the bugs with its exit, except those of releases that write no such line', async () => {
  const error = "failed to find database snapshot file (snap: snapshot file doesn't exist)";
  const diagnosis = await diagnosed(JSON.stringify({level: 'panic', caller: 'etcdserver/server.go:1', error}));
  expect(diagnosis.causes[0]).toMatchObject({id: 'missing-database', alike: ['13937', '14382']});
  expect(diagnosisLines(diagnosis).join('\n')).toContain('or a bug');
});

test('separate lines are not glued together', async () => {
  const {causes} = await diagnosed('cannot write to the volume: no space left on device', 'giving up');
  expect(causes[0]?.lines[0]?.text).toContain('device giving up');
});

test('the stack of a panic can explain it', async () => {
  const diagnosis = await diagnosed('panic: new words', '', 'goroutine 1 [running]:', 'bbolt.(*freelist).read(0x1)');
  expect(diagnosisLines(diagnosis).join('\n')).not.toContain('No known cause');
});
