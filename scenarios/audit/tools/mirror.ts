// scenarios/audit/tools/mirror.ts: `etcdctl make-mirror` copies a prefix to a second cluster, and follows its changes.

import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {CLIENT_PORT} from '../../../cluster/control/members/member-program.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {PutResponse} from '../../../server-core/etcdserverpb/types.ts';
import {Untestable} from '../auditor-after-run.ts';
import {type Bench, jsonIn, type PrintedPair, pairsOf} from './bench.ts';

const HOST = 'destination';
const DESTINATION = `${HOST}:${CLIENT_PORT}`;
const PREFIX = 'etcdsim/mirror/';
/** For a copy of a few keys. The destination has the usual links and disk of the run. */
const WRITES_MAX = 30;

function* startDestination({auditor, guests, release}: Bench): Fiber<void> {
  const urls = [`--listen-client-urls=http://0.0.0.0:${CLIENT_PORT}`, `--advertise-client-urls=http://${DESTINATION}`];
  const args = ['--data-dir=/etcd', '--heartbeat-interval=50', '--election-timeout=250', ...urls];
  const {serves} = guests.start({host: HOST, release, program: 'etcd', args, printed: () => undefined});
  yield* select(auditor.env, {serves, late: after(auditor.env.clock, auditor.site.waits.patienceUs)});
  if (!serves.ready()) throw new Untestable('the destination does not start');
}

export function* mirrorPrefix(bench: Bench): Fiber<void> {
  const {auditor, member, random} = bench;
  const put = (name: string, value: string): Fiber<PutResponse> =>
    auditor.ask('KV/Put', {key: `${PREFIX}${name}`, value}, {member});
  const pause = (): Fiber<void> => auditor.sleep(SECOND_US / 4 + WRITES_MAX * auditor.site.waits.writeUs);
  yield* startDestination(bench);
  yield* put('old', '1');
  const {header} = yield* put('gone', '2');
  yield* put('kept', '3');
  const [prefixOptions, prefix] = random.pick([
    [[], PREFIX],
    [['--dest-prefix=copy/'], 'copy/'],
    [['--no-dest-prefix'], ''],
  ] as const);
  // With a revision, only the changes from there on are copied.
  const resumes = bench.oneIn(2);
  const options = [...prefixOptions, ...(resumes ? [`--rev=${header?.revision}`] : [])];
  const args = [`--prefix=${PREFIX}`, ...options, ...(bench.oneIn(2) ? ['--max-txn-ops=1'] : []), DESTINATION];
  const mirror = bench.start({program: 'etcdctl', words: ['make-mirror'], args, host: 'mirror'});
  yield* pause();
  const success = ['new', 'newer'].map((name) => ({kind: 'put', key: `${PREFIX}${name}`, value: '4'}) as const);
  yield* auditor.operate({kind: 'txn', compare: [], success, failure: []}, undefined, {member});
  yield* auditor.ask('KV/DeleteRange', {key: `${PREFIX}gone`}, {member});
  yield* auditor.ask('KV/Put', {key: 'etcdsim/not-mirrored'}, {member});
  yield* pause();
  const {how, tool, line, output} = yield* bench.awaitEnd(mirror, 1);
  bench.reportCrash(mirror);
  if (how !== 'running') throw new Untestable(output);
  const everything = ['', '--prefix', '--write-out=json'];
  const connection = [`--endpoints=${DESTINATION}`];
  const copy = yield* bench.succeed({program: 'etcdctl', words: ['get'], args: everything, connection});
  const got = pairsOf(jsonIn<{kvs?: PrintedPair[]}>(copy).kvs).join(', ');
  const expected = ['kept=3', 'new=4', 'newer=4', ...(resumes ? [] : ['old=1'])].map((one) => prefix + one).join(', ');
  if (got !== expected) bench.report(finding('tool-answer-wrong', {tool, line, got, expected}));
}
