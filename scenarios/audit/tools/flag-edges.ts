// scenarios/audit/tools/flag-edges.ts: starts a new member with one number or duration at the edge of its type. It may refuse the
// value. But it must not crash, and a very long period must not become a short one.

import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {CLIENT_PORT} from '../../../cluster/control/members/member-program.ts';
import {finding} from '../../../history/findings/finding.ts';
import {ERR_COMPACTED} from '../../../server-core/rpctypes/errors.ts';
import type {Bench, Started} from './bench.ts';

const HOST = 'edge';
const START_US = 2 * SECOND_US;
/** A periodic task needs several rounds before it acts. All of them must fit into the time limit of the examination. */
const ROUND = {count: 13, pausedUs: 310 * SECOND_US, runningUs: 20_000} as const;

/** etcd's help is written by hand. It has the default in quotes after the flag. */
const NUMERIC_FLAG = /^ {2}--([\w-]+) +'?(\d+(?:\.\d+)?(?:ms|s|m|h)?(?:\d+[ms])*)'?$/gm;
/** So many of the units of time exceed 64 bits of nanoseconds by less than one unit. */
const WRAPPING = [3_600e9, 1e9, 1e6].map((unitNs) => `${2n ** 64n / BigInt(unitNs) + 1n}`);
const LARGE = [...WRAPPING, '9223372036854775807'];
const SMALL = ['0', '1', '-1'];
const DURATIONS = ['0s', '-1s', '10ms', '2562047h'];
const TIME_NAME = /-(?:time|interval|retention|period|timeout|duration|ttl)$/;
/** They size what a member allocates or how often it ticks, so their edges only exhaust the simulation. */
const COSTLY = /heartbeat|election|mmap|quota|bcrypt/;

const ARGUMENTS = [
  '--data-dir=/etcd',
  '--heartbeat-interval=50',
  '--election-timeout=250',
  `--listen-client-urls=http://0.0.0.0:${CLIENT_PORT}`,
  `--advertise-client-urls=http://${HOST}:${CLIENT_PORT}`,
];

function* keepsHistory(bench: Bench, {tool, line}: Started): Fiber<void> {
  const {auditor} = bench;
  const machine = bench.guests.machine(HOST);
  const run = (...[word = '', ...args]: string[]): ReturnType<Bench['run']> =>
    bench.run({program: 'etcdctl', words: [word], args, connection: [`--endpoints=${HOST}:${CLIENT_PORT}`]});
  for (const value of ['1', '2']) if ((yield* run('put', 'a', value)).how !== 'succeeded') return;
  // The cluster of the run would spend hours of heartbeats.
  const resumes = auditor.site.members.everyone.map(({name}) => auditor.site.members.pause(name));
  for (let count = 0; count < ROUND.count; count++) {
    machine.pause();
    yield* auditor.sleep(ROUND.pausedUs);
    machine.resume();
    yield* auditor.sleep(ROUND.runningUs);
  }
  for (const resume of resumes) resume();
  const {output} = yield* run('get', 'a', '--rev=2');
  if (output.includes(ERR_COMPACTED.message))
    bench.report(finding('tool-answer-wrong', {tool, line, got: 'a compaction after about an hour', expected: 'none'}));
}

function* startWith(bench: Bench, flag: string, value: string, use?: typeof keepsHistory): Fiber<void> {
  const {env} = bench.auditor;
  const {disk} = bench.guests.machine(HOST);
  const started = bench.start({program: 'etcd', words: [], args: [...ARGUMENTS, `--${flag}=${value}`], host: HOST});
  const named = {...started, tool: `etcd --${flag}`, line: `etcd --${flag}=${value}`};
  const {serves, ended} = started.guest;
  yield* select(env, {serves, ended, late: after(env.clock, START_US)});
  if (serves.ready() && use !== undefined) yield* use(bench, named);
  // A period of a nanosecond would make it busy without end.
  yield* bench.awaitEnd(named, 1);
  bench.reportCrash(named);
  disk.removePath('/etcd');
}

export function* startWithEdgeValues(bench: Bench): Fiber<void> {
  const {random} = bench;
  const {output} = yield* bench.run({program: 'etcd', words: [], args: ['--help']});
  const flags = [...output.matchAll(NUMERIC_FLAG)].filter(([, name = '']) => !COSTLY.test(name));
  const isDuration = ([, , byDefault = '']: readonly string[]): boolean => /[a-z]/.test(byDefault);
  const any = random.pick(flags);
  yield* startWith(bench, any[1] ?? '', random.pick(isDuration(any) ? DURATIONS : [...SMALL, ...LARGE]));
  // Few flags give a time as a plain number, and only those are multiplied by a unit.
  const [time] = random.shuffle(flags.filter((one) => !isDuration(one) && TIME_NAME.test(one[1] ?? '')));
  if (time !== undefined) yield* startWith(bench, time[1] ?? '', random.pick(WRAPPING), keepsHistory);
}
