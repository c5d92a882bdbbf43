// commands/fidelity/disk/checks.ts: which of etcd's corruption checks notice that the database of one of three members returns wrong values. They are off by
// default: https://etcd.io/docs/latest/op-guide/data_corruption/
import {must} from '../../../base/assert.ts';
import {compactionRequestMessage} from '../../../server-core/etcdserverpb/kv-messages.ts';
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import type {SimDisk} from '../../../sim/disk.ts';
import {SECTOR_SIZE} from '../../../sim/disk-page.ts';
import {Bench, onlyValue} from './bench.ts';
import type {Prepared} from './cells.ts';
import {sectorsOf} from './places.ts';

/** The checks run more often than that. */
const CHECKED_US = 30_000_000;

type Flags = Readonly<Record<string, string>>;

/** For each check the flags of the releases that have it, the newest last. */
const CHECKS: readonly {readonly flags: readonly Flags[]}[] = [
  {flags: [{}]},
  {flags: [{'experimental-initial-corrupt-check': 'true'}, {'feature-gates': 'InitialCorruptCheck=true'}]},
  {flags: [{'experimental-corrupt-check-time': '5s'}, {'corrupt-check-time': '5s'}]},
  {
    flags: [
      {'experimental-compact-hash-check-enabled': 'true', 'experimental-compact-hash-check-time': '5s'},
      {'feature-gates': 'CompactHashCheck=true', 'compact-hash-check-time': '5s'},
    ],
  },
];

/** What one setting notices. */
export interface CheckResult {
  /** As on a command line. */
  readonly flags: string;
  readonly verdict: string;
}

const KEY = 'k20';

/** Flips a byte of each sector that has nothing but a part of this value, so that bbolt sees nothing wrong. */
function damageValue(disk: SimDisk): void {
  const value = onlyValue(KEY);
  const decoder = new TextDecoder('latin1');
  const damaged = sectorsOf('database: keys', disk).filter(({path, sector}) => {
    const bytes = must(disk.peek(path), 'a file with sectors').subarray(
      sector * SECTOR_SIZE,
      (sector + 1) * SECTOR_SIZE,
    );
    return value.includes(decoder.decode(bytes));
  });
  for (const {path, sector} of damaged) disk.corrupt(path, sector);
}

/** Runs a cluster of three for each setting that the release has. */
export const runChecks = (release: string, prepared: Prepared): CheckResult[] =>
  CHECKS.flatMap(({flags}) => {
    const known = flags.findLast((one) => Object.keys(one).every((name) => hasFlagNamed(release, name)));
    if (known === undefined) return [];
    const text = Object.entries(known).map(([name, value]) => `--${name}=${value}`);
    return [{flags: text.join(' ') || 'none', verdict: runCheck(release, known, prepared)}];
  });

function runCheck(release: string, flags: Flags, {three, writtenByThree}: Prepared): string {
  const names = [...three.keys()];
  const victim = names.at(-1) as string;
  const bench = new Bench(release, names, writtenByThree, flags);
  const {port, exits} = bench;
  for (const [name, files] of three) bench.put(name, files);
  bench.start(...names);
  bench.catchUp(victim);
  // The received entries must be in the database file.
  bench.pass(1_000_000);
  const {machine} = port.machines;
  machine(victim).powerOff();
  damageValue(machine(victim).disk);
  bench.start(victim);
  const message = exits.get(victim);
  if (message !== undefined) return `does not start: \`${message.replace(/^[0-9a-f]+ /, '')}\``;
  const isWrong = bench.compare(victim) === 'wrong';
  bench.ask('m1', function* (client) {
    const revision = bench.written.size;
    yield* client.ask('/etcdserverpb.KV/Compact', compactionRequestMessage.make({revision, physical: true}));
  });
  const hasAlarm = (): boolean => port.inside?.server('m1')?.applier.alarms.has('corrupt') === true;
  port.runUntil(hasAlarm, CHECKED_US);
  const first = isWrong ? 'wrong values' : 'right values';
  return hasAlarm() ? `${first} at first, then the alarm CORRUPT: the cluster accepts no more writes` : `**${first}**`;
}
