// commands/fidelity/compare/compare.ts: compares one seed with a real etcd, from the first process to the minimal sequence.
import {join} from 'node:path';
import {stringify} from 'yaml';
import {InputError} from '../../../base/input-error.ts';
import {simulatedBuild} from '../../../cluster/engines/binary/etcd-binary.ts';
import {withKeyFile} from '../../../cluster/engines/real/key-file.ts';
import type {ClusterPort} from '../../../cluster/port.ts';
import {countOps, flatten, type Op} from '../../../cluster/protocol/generator/call-sequence.ts';
import {type Codec, loadCodec} from '../../../cluster/protocol/generator/codec.ts';
import {drawPlan} from '../../../cluster/protocol/generator/draw-plan.ts';
import {commonFeatures} from '../../../cluster/protocol/generator/features.ts';
import {type Setting, settingOf} from '../../../cluster/protocol/generator/settings.ts';
import {KEY_FILES} from '../../../cluster/setup/token-key.ts';
import {loadData} from '../../../library/file/load-case.ts';
import type {ComparedCluster} from '../wire/compared-cluster.ts';
import {startCompared} from '../wire/compared-cluster.ts';
import {type ComparedBinary, memberNames, simulatedLike, withClusterOf} from '../wire/fresh-clusters.ts';
import {asCaseFile} from './as-case.ts';
import {compareCase} from './compare-case.ts';
import {type Difference, showOp} from './difference.ts';
import {prelude} from './prelude.ts';
import {type Run, startRun} from './run.ts';
import {runSequence} from './run-plan.ts';
import {shrinkPlan} from './shrink.ts';

export interface CompareOptions {
  readonly etcd: ComparedBinary;
  /**
   * The release of the simulated cluster; one that differs from the binary's release shows what differences look like.
   */
  readonly simulated: string;
  readonly memberCount: 1 | 3;
  readonly seed: number;
  /** The name of the plan's setting; absent: the seed draws it. */
  readonly setting?: string | undefined;
  /** A binary of the minor before, for a plan that starts on its data. */
  readonly older?: ComparedBinary | undefined;
  readonly opCount: number;
  /** The run ends after this number of differences: later ones are mostly consequences. */
  readonly differencesMax: number;
  /** Searches for a minimal sequence if there is a difference. */
  readonly shrink: boolean;
  /** Compares the real etcd with itself: any difference is then a fault of the comparison. */
  readonly self: boolean;
  /** Receives the current activity, in a few words. */
  readonly progress: (what: string) => void;
}

/** A row of the table. */
export interface RpcRow {
  readonly rpc: string;
  readonly calls: number;
  readonly different: number;
}

export interface MinimalSequence {
  readonly ops: readonly Op[];
  readonly lines: readonly string[];
  readonly difference: Difference;
  readonly tries: number;
  readonly stoppedEarly: boolean;
  /** The sequence as a case file, or why it is none. */
  readonly asCase: WrittenCase;
}

/** A case that shows the difference too, or the reason why there is none. */
export type WrittenCase = {readonly text: string; readonly release: string} | {readonly missing: string};

export interface Comparison {
  readonly seed: number;
  /** The binary's release. */
  readonly release: string;
  readonly simulated: string;
  readonly memberCount: number;
  readonly setting: Setting;
  /** Operations of the sequence. */
  readonly opCount: number;
  /** Operations executed in both clusters; the others were not applicable, or come after the end of the run. */
  readonly doneCount: number;
  /** Operations that were not applicable. */
  readonly idleCount: number;
  readonly rows: readonly RpcRow[];
  readonly differences: readonly Difference[];
  readonly minimal: MinimalSequence | undefined;
}

type Outcome = Pick<Run, 'calls' | 'different' | 'differences' | 'done' | 'idle' | 'made' | 'sides'>;

/** The options, with the setting of the seed. */
interface Chosen extends CompareOptions {
  readonly chosen: Setting;
}

/** Compares one seed. */
export async function compareSeed(given: CompareOptions): Promise<Comparison> {
  const {etcd, simulated, memberCount, seed, opCount, differencesMax, progress, older} = given;
  const codec = loadCodec();
  const {release} = etcd;
  // Two releases of one cluster cannot be upgraded in the same way.
  const olderRelease = simulated === release ? older?.release : undefined;
  const features = commonFeatures([release, simulated, olderRelease ?? release], memberCount, seed);
  const chosen = settingOf(seed, given.setting, {features, release, olderRelease});
  const options: Chosen = {...given, chosen};
  const drawn = drawPlan(seed, opCount, features, chosen);
  const members = memberCount === 1 ? '1 member' : `${memberCount} members`;
  progress(`seed ${seed}, ${chosen.name}: ${opCount} operations on ${members}`);
  const outcome = await runBoth(
    options,
    codec,
    drawn.map(({op}) => op),
    differencesMax,
  );
  const {differences} = outcome;
  const [first] = differences;
  const minimal =
    first === undefined || !options.shrink
      ? undefined
      : await findMinimal(
          options,
          codec,
          drawn.slice(
            0,
            elementOf(
              drawn.map(({op}) => op),
              first.index,
            ) + 1,
          ),
          first,
        );
  return {
    seed,
    release: etcd.release,
    simulated,
    memberCount,
    setting: chosen,
    opCount: countOps(drawn.map(({op}) => op)),
    doneCount: outcome.done,
    idleCount: outcome.idle,
    rows: rowsOf(outcome),
    differences,
    minimal,
  };
}

/** The position in the plan, with a group as one operation, of the operation with this overall position. */
function elementOf(plan: readonly Op[], index: number): number {
  let before = 0;
  for (const [at, op] of plan.entries()) {
    before += op.op === 'group' ? op.ops.length : 1;
    if (index < before) return at;
  }
  return plan.length - 1;
}

async function runBoth(options: Chosen, codec: Codec, plan: readonly Op[], differencesMax: number): Promise<Outcome> {
  const {etcd, simulated, memberCount, seed, self, chosen, older} = options;
  const members = memberNames(memberCount);
  const {flags, olderRelease} = chosen;
  const compare = async (left: ComparedCluster, right: ComparedCluster): Promise<Outcome> => {
    const run = startRun(codec, [left, right], {differencesMax, isKept: differencesMax === 1, setting: chosen});
    await prelude(run, self);
    await runSequence(run, plan);
    return run;
  };
  return withKeyFile(async (directory) => {
    const extras = {older, directory, seed};
    const release = olderRelease ?? etcd.release;
    const compareWith = async (port: ClusterPort): Promise<Outcome> => {
      const left = await startCompared(port, {name: 'real', members, release, flags});
      if (!self) {
        const other = simulatedLike(port, members, seed, {keyFiles: KEY_FILES});
        const builds = new Map([older, etcd].flatMap((one) => (one ? [[one.release, simulatedBuild(one)]] : [])));
        const initial = {members, release: olderRelease ?? simulated, flags, builds};
        return compare(left, await startCompared(other, {name: 'simulated', ...initial}));
      }
      const withSecond = async (second: ClusterPort): Promise<Outcome> =>
        compare(left, await startCompared(second, {name: 'second real', members, release, flags}));
      return withClusterOf(etcd, withSecond, extras);
    };
    return withClusterOf(etcd, compareWith, extras);
  });
}

async function findMinimal(
  options: Chosen,
  codec: Codec,
  plan: ReturnType<typeof drawPlan>,
  first: Difference,
): Promise<MinimalSequence | undefined> {
  let difference = first;
  let smallest: Outcome | undefined;
  let tries = 0;
  const fails = async (ops: readonly Op[]): Promise<boolean> => {
    options.progress(`seed ${options.seed}: shrinking, try ${++tries}, ${countOps(ops)} operations`);
    const outcome = await outcomeOf(options, codec, ops);
    const found = outcome?.differences[0];
    if (found === undefined || found.rpc !== first.rpc) return false;
    difference = found;
    smallest = outcome;
    return true;
  };
  const shrunk = await shrinkPlan(plan, fails, () => performance.now());
  const ops = shrunk.plan.map(({op}) => op);
  return {
    ops,
    lines: flatten(ops).map((op) => showOp(op)),
    difference,
    tries: shrunk.tries,
    stoppedEarly: shrunk.stoppedEarly,
    asCase: await writtenCase(options, codec, difference, smallest ?? (await outcomeOf(options, codec, ops))),
  };
}

/** A candidate on which the real etcd crashes is not a smaller version of the difference, but a different problem. */
async function outcomeOf(options: Chosen, codec: Codec, ops: readonly Op[]): Promise<Outcome | undefined> {
  try {
    return await runBoth(options, codec, ops, 1);
  } catch (thrown) {
    if (thrown instanceof InputError) return undefined;
    throw thrown;
  }
}

/** Writes the sequence as a case, and runs that: it must show a difference of the same RPC. */
async function writtenCase(
  {etcd, older, simulated, memberCount, seed, self, progress, chosen}: Chosen,
  codec: Codec,
  {rpc, field}: Difference,
  outcome: Outcome | undefined,
): Promise<WrittenCase> {
  if (outcome?.made === undefined) return {missing: 'a shorter sequence does not show the difference'};
  if (self || simulated !== etcd.release) return {missing: 'a case compares one release with its own simulation'};
  const {memberIds} = outcome.sides[0].bindings;
  try {
    const {flags, olderRelease} = chosen;
    const started = {members: memberCount, release: olderRelease ?? etcd.release};
    const cluster = Object.keys(flags).length === 0 ? started : {...started, flags};
    const head = {title: `${rpc}: ${field} differs in ${etcd.release}`, cluster};
    const text = stringify(asCaseFile(codec, {made: outcome.made, memberIds}, head), {lineWidth: 140});
    progress(`seed ${seed}: running the sequence as a case`);
    const etcds = {...(older && {[older.release]: older.path}), [etcd.release]: etcd.path};
    const isShown = await withKeyFile(async (directory) => {
      const [one] = loadData(join(directory, 'difference.case.yaml'), text);
      const {differences = []} = one ? await compareCase(one, etcds, {seed}) : {};
      return differences.some(({call}) => call.startsWith(`${rpc} `));
    });
    return isShown
      ? {text, release: started.release}
      : {missing: 'the difference does not appear with the client of a case'};
  } catch (error) {
    if (error instanceof InputError) return {missing: error.message};
    throw error;
  }
}

function rowsOf({calls, different}: Outcome): RpcRow[] {
  const names = [...new Set([...calls.keys(), ...different.keys()])].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  return names.map((rpc) => ({rpc, calls: calls.get(rpc) ?? 0, different: different.get(rpc) ?? 0}));
}
