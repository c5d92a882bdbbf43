// tools/fidelity.ts: `npm run tool -- fidelity`: compares the simulated releases with the real ones, release by release, as one
// table. Options: --etcd <folder of <release>/etcd>, --releases a,b, --members 1,3, --seeds <count>, --first <seed>,
// --ops <count>, --setting <name>, --real-time, --json. Without --first the seeds are random and printed: every run sends new sequences.
// The binaries run on the virtual clock, where every difference repeats. --real-time shows that the supervisor does not change
// what they do. There, a sequence with a difference is sent again: what does not repeat is a race, which fails nothing.

import {randomInt} from 'node:crypto';
import {existsSync, readdirSync} from 'node:fs';
import {join} from 'node:path';
import {parseArgs} from 'node:util';
import {InputError} from '../base/input-error.ts';
import {realEtcdFolder} from '../base/testing/outside.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {parseCount} from '../cli/options/values.ts';
import {tableLines} from '../cli/output/table.ts';
import {inspectBuild} from '../cluster/engines/binary/build-file.ts';
import {findEtcd} from '../cluster/engines/binary/etcd-binary.ts';
import {compareSeed} from '../commands/fidelity/compare/compare.ts';
import {show} from '../commands/fidelity/compare/difference.ts';
import {ClusterStopped} from '../commands/fidelity/wire/compared-cluster.ts';
import type {ComparedBinary} from '../commands/fidelity/wire/fresh-clusters.ts';
import {compareReleases, releaseOf} from '../server-core/release/release.ts';
import {runTool} from './run-tool.ts';

interface Row {
  readonly release: string;
  readonly members: number;
  readonly seeds: string;
  readonly settings: readonly string[];
  readonly operations: number;
  readonly calls: number;
  readonly different: number;
  /** Differences that did not repeat. */
  readonly once: number;
  readonly first: string;
  readonly seconds: number;
}

const DIFFERENCES_MAX = 10;
const COUNT_MAX = 999_999_999;

async function binaryOf(release: string, {folder, isRealTime}: Given): Promise<ComparedBinary> {
  const etcd = await findEtcd(join(folder, release), release);
  return isRealTime ? etcd : {...etcd, build: inspectBuild(etcd.path, etcd.path)};
}

/** The newest binary of the minor before. */
async function olderEtcd(release: string, given: Given): Promise<ComparedBinary | undefined> {
  const {folder} = given;
  const {major, minor} = releaseOf(release);
  const [newest] = readdirSync(folder)
    .filter((name) => name.startsWith(`${major}.${minor - 1}.`) && existsSync(join(folder, name, 'etcd')))
    .sort((a, b) => compareReleases(releaseOf(b), releaseOf(a)));
  return newest === undefined ? undefined : binaryOf(newest, given);
}

async function fidelity(release: string, members: 1 | 3, first: number, given: Given): Promise<Row> {
  const etcd = await binaryOf(release, given);
  const older = await olderEtcd(release, given);
  const startedMs = performance.now();
  let [operations, calls, different, once, shown] = [0, 0, 0, 0, ''];
  const settings = new Set<string>();
  for (let seed = first; seed < first + given.seeds; seed++) {
    const compared = (): ReturnType<typeof compareSeed> =>
      compareSeed({
        etcd,
        simulated: release,
        memberCount: members,
        seed,
        setting: given.setting,
        older,
        opCount: given.ops,
        differencesMax: DIFFERENCES_MAX,
        shrink: false,
        self: false,
        progress: () => undefined,
      });
    const comparison = await compared().catch((thrown: unknown) => {
      if (!(thrown instanceof ClusterStopped && given.isRealTime)) throw thrown;
      // At the start, it can be a coincidence of a busy machine.
      console.error(`${release}, ${members} member(s), seed ${seed}, second try: ${thrown.message}`);
      return compared();
    });
    // A race inside a real server rarely ends in the same way twice. A mistake of the simulation does.
    const mayBeRace = given.isRealTime && comparison.differences.length > 0;
    const {differences: again} = mayBeRace ? await compared() : comparison;
    operations += comparison.doneCount;
    settings.add(comparison.setting.name);
    for (const row of comparison.rows) calls += row.calls;
    // The table shows only the first difference; to find the causes all are needed.
    for (const {rpc, field, left, right} of comparison.differences) {
      const isRepeated = again.some((other) => rpc === other.rpc && field === other.field);
      const line = (max: number): string =>
        `seed ${seed}, ${comparison.setting.name}, ${rpc}: ${field}: ${show(left, max)} / ${show(right, max)}`;
      console.error(`${release}, ${members} member(s), ${isRepeated ? '' : 'not repeated: '}${line(200)}`);
      if (isRepeated) different++;
      else once++;
      if (isRepeated && shown === '') shown = line(40);
    }
  }
  const seeds = given.seeds === 1 ? `${first}` : `${first}..${first + given.seeds - 1}`;
  const seconds = secondsSince(startedMs);
  return {release, members, seeds, settings: [...settings], operations, calls, different, once, first: shown, seconds};
}

const secondsSince = (startedMs: number): number => Math.round((performance.now() - startedMs) / 1000);

interface Given {
  readonly folder: string;
  readonly releases: readonly string[];
  readonly members: readonly (1 | 3)[];
  readonly seeds: number;
  readonly first: number | undefined;
  readonly ops: number;
  readonly setting: string | undefined;
  readonly isRealTime: boolean;
  readonly json: boolean;
}

function given(): Given {
  const {values} = parseArgs({
    options: {
      etcd: {type: 'string', default: realEtcdFolder()},
      releases: {type: 'string', default: '3.3.25,3.4.23,3.5.16'},
      members: {type: 'string', default: '1,3'},
      seeds: {type: 'string', default: '3'},
      first: {type: 'string'},
      ops: {type: 'string', default: '500'},
      setting: {type: 'string'},
      'real-time': {type: 'boolean', default: false},
      json: {type: 'boolean', default: false},
    },
  });
  if (!existsSync(values.etcd)) {
    throw new InputError(`${values.etcd}: no real etcd there; name a folder that has RELEASE/etcd with --etcd`);
  }
  const members = values.members.split(',').map((text) => {
    if (text !== '1' && text !== '3') throw new InputError(`--members ${values.members}: takes 1, 3 or 1,3`);
    return text === '1' ? 1 : 3;
  });
  return {
    folder: values.etcd,
    releases: values.releases.split(','),
    members,
    seeds: parseCount(values.seeds, '--seeds', 1, COUNT_MAX),
    first: values.first === undefined ? undefined : parseCount(values.first, '--first', 1, COUNT_MAX),
    ops: parseCount(values.ops, '--ops', 1, COUNT_MAX),
    setting: values.setting,
    isRealTime: values['real-time'],
    json: values.json,
  };
}

async function main(): Promise<number> {
  const asked = given();
  const rows: Row[] = [];
  for (const release of asked.releases) {
    for (const members of asked.members) {
      const first = asked.first ?? randomInt(1, 2 ** 31);
      const row = await fidelity(release, members, first, asked);
      rows.push(row);
      if (!asked.json)
        console.error(
          `${release}, ${members} member(s), seeds ${row.seeds}: ${row.different} different ${row.first}`.trimEnd(),
        );
    }
  }
  if (asked.json) console.log(JSON.stringify(rows, undefined, 2));
  else {
    const header = [
      'real etcd',
      'members',
      'seeds',
      'settings',
      'operations',
      'calls compared',
      'different',
      'only once',
      'seconds',
      '',
    ];
    const lines = rows.map((row) =>
      [
        row.release,
        row.members,
        row.seeds,
        row.settings.join(', '),
        row.operations,
        row.calls,
        row.different,
        row.once,
        row.seconds,
        row.first,
      ].map(String),
    );
    for (const line of tableLines(header, lines)) console.log(line.trimEnd());
  }
  return rows.some(({different}) => different > 0) ? EXIT_VIOLATION : EXIT_OK;
}

await runTool('fidelity', main);
