// tools/site/reports.ts: makes the real reports that the site shows. Each is of an old release and a public bug, and has fixed
// seeds, so that the site cannot publish a problem that etcd's maintainers do not know yet.
import {spawnSync} from 'node:child_process';
import {cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {delimiter, join} from 'node:path';
import {assert} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {realEtcdFolder} from '../../base/testing/outside.ts';
import {EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {nameIn} from '../../cli/program-name.ts';
import {ROOT} from '../source-files.ts';

interface Report {
  /** Its folder below reports/. */
  readonly name: string;
  /** For the shell. The last one writes the folder `out`, with an index.html, and reports a problem. */
  readonly commands: readonly string[];
  /** What its output must say. */
  readonly says: string;
  /** Its seeds are random tests, so another version of etcdsim could find something else with them. */
  readonly needsKnownBugs?: boolean;
}

const RELEASES = ['3.3.25', '3.4.23'] as const;

/** The pages, and the records, cases, logs and lists to which they link. */
const PUBLISHED = /\.(?:html|json|yaml|log|txt)$/;

const REPORTS: readonly Report[] = [
  {
    name: 'failure',
    commands: [
      'etcdsim run power-loss --seed 31 --members 1 --release 3.4.20; code=$?; mv -T etcdsim-out/power-loss-31 out; exit $code',
    ],
    says: '#14370',
  },
  {
    name: 'night',
    commands: ['etcdsim campaign power-loss --release 3.3.25 --members 1 --seeds 1..27 --fail-on new --out out'],
    says: '#14370',
    needsKnownBugs: true,
  },
  {
    name: 'pull-request',
    // Going from 3.4.23 to 3.3.25 takes the fix of #14370 away.
    commands: [
      'etcdsim pull-request power-loss --members 1 --seeds 1..10 --binary change/etcd --baseline base/etcd --out out',
    ],
    says: 'An acknowledged write was lost',
  },
  {
    name: 'upgrade',
    commands: [
      'etcdsim upgrade --from 3.5.16 --to 3.6.5 --members 3 --cluster-history promoted-learner --use plain --was none --out out/index.html',
    ],
    says: '19557',
  },
  {
    name: 'recovery',
    commands: [
      'etcdsim run healthy --seed 1 --members 3 --release 3.5.16 --out etcdsim-out',
      'etcdsim data-dir export etcdsim-out/healthy-1/run.json m1 --member m1',
      'etcdsim recover m1 --release 3.5.16 --without m2,m3 --out out/index.html',
    ],
    says: 'WRITES MAY BE LOST',
  },
];

function oldBinaries(): string[] {
  const paths = RELEASES.map((release) => join(realEtcdFolder(), release, 'etcd'));
  if (paths.every(existsSync)) return paths;
  throw new InputError(`the report of a pull request needs old releases; run: .ci/install-etcd ${RELEASES.join(' ')}`);
}

/** The cause of a known bug is named after its issue. */
const hasOnlyKnownBugs = (causes: string): boolean => readdirSync(causes).every((name) => /^\d+$/.test(name));

/** Writes the files of each report into `target`/NAME. `work`: an empty folder. */
export function makeReports(work: string, target: string): void {
  const [change = '', base = ''] = oldBinaries();
  const PATH = `${join(ROOT, 'bin')}${delimiter}${process.env['PATH']}`;
  const env = {...process.env, PATH, NO_COLOR: '1', XDG_CACHE_HOME: join(work, 'cache')};
  for (const {name, commands, says, needsKnownBugs} of REPORTS) {
    const cwd = join(work, name);
    mkdirSync(join(cwd, 'out'), {recursive: true});
    cpSync(change, join(cwd, 'change/etcd'));
    cpSync(base, join(cwd, 'base/etcd'));
    const script = commands.join(' && ');
    const {status, stdout, stderr} = spawnSync('sh', ['-c', script], {cwd, env, encoding: 'utf8'});
    assert(status === EXIT_VIOLATION && stdout.includes(says), `the report ${name} says ${says}`, stdout + stderr);
    assert(!needsKnownBugs || hasOnlyKnownBugs(join(cwd, 'out/causes')), `the report ${name} has only public bugs`);
    const program = nameIn({checkout: ROOT, folder: cwd, env});
    const files = readdirSync(join(cwd, 'out'), {recursive: true, encoding: 'utf8'});
    for (const path of files.filter((one) => PUBLISHED.test(one))) {
      const [from, to] = [join(cwd, 'out', path), join(target, name, path)];
      cpSync(from, to);
      // A record must stay as it was written, or it would not replay.
      if (!path.endsWith('.html')) continue;
      writeFileSync(to, readFileSync(from, 'utf8').replaceAll(program, 'etcdsim').replaceAll(`${cwd}/`, ''));
    }
    console.log(`made the report ${name}`);
  }
}
