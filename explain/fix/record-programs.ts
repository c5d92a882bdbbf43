// explain/fix/record-programs.ts: all programs that a record executes, and the build that each came from. Whatever
// starts another kind of program adds it to programsOf(), and `replay --binary` then replaces it like the others.

import {basename, dirname, join} from 'node:path';
import {DRIVER_NAME, namedFileWith, sha256Of, whyOtherProcessor} from '../../cluster/engines/binary/build-file.ts';
import {restoreTools} from '../../cluster/engines/binary/tool-commands.ts';
import {allMovesOf, stepsIn} from '../../cluster/probes/experiments/experiment-schema.ts';
import type {ProgramFile} from '../../history/case-changes.ts';
import {type Build, buildsIn, programIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {usesDriver} from '../../history/uses-driver.ts';
import {isCasePlan, readCasePlan} from '../../library/journal/record.ts';
import {walkJournal} from '../../library/journal/walk-journal.ts';
import {isTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {recordedTools} from '../repeat/machine-facts.ts';

/** The build that a program came from, and the name of the program in the folder of such a build. */
interface Origin {
  readonly release: string;
  readonly name: string;
}

export type RecordedProgram = ProgramFile &
  (
    | {readonly use: 'member'; readonly origin: Origin}
    /** etcdsim takes it from the folder of the members' binary. The record has at most the beginning of its hash. */
    | {readonly use: 'tool'; readonly origin: Origin}
    | {readonly use: 'driver'; readonly origin: Origin}
    /** A case or the user has started it: a proxy, a tool, or a Go program of the user. */
    | {readonly use: 'started'; readonly origin: Origin | undefined}
  );

export const ETCD = 'etcd';

/** Those of the initial members, and those that members get later. */
export function releasesRunIn({plan, releases}: RunRecord): string[] {
  const found = new Set(releases);
  const release = (name: string): string => {
    found.add(name);
    return name;
  };
  if (isCasePlan(plan)) walkJournal(readCasePlan(plan, 'its plan'), {release});
  return [...found];
}

/** The Go programs that were given by their paths. */
export function startedIn({plan, overrides = []}: RunRecord): ProgramFile[] {
  const journal = isCasePlan(plan) ? readCasePlan(plan, 'its plan').journal : [];
  const all = [
    programIn(overrides) ?? [],
    ...journal.map(({input}) => (input.do === 'start-program' ? input.program : [])),
  ];
  return [...new Map(all.flat().map(({file, sha256}) => [`${sha256} ${file}`, {file, sha256}])).values()];
}

/** What the steps of a run need from a build of this release. Each item lists alternatives, the preferred one first. */
function toolsNeeded({plan}: RunRecord, release: string): (readonly string[])[] {
  const ofAction = (kind: string, own = release): (readonly string[])[] => {
    if (own !== release) return [];
    if (kind === 'restore' || kind === 'snapshot-restore') return [restoreTools(release)];
    return ['migrate', 'backup', 'backup-save'].includes(kind) ? [['etcdctl']] : [];
  };
  if (isCasePlan(plan))
    return readCasePlan(plan, 'its plan').journal.flatMap(({input}) =>
      'spec' in input && 'release' in input.spec ? ofAction(input.do, input.spec.release) : [],
    );
  const {steps, experiments} = parseRecordedPlan(plan, 'its plan');
  const moves = experiments === undefined ? [] : [...experiments.opening, ...experiments.list.flatMap(allMovesOf)];
  return [
    ...[...steps, ...stepsIn(experiments)].flatMap((step) =>
      ofAction(step.kind, 'release' in step ? step.release : release),
    ),
    ...moves.flatMap((move) => (move.do === 'command' && move.program !== ETCD ? [[move.program]] : [])),
  ];
}

/** It has the hash of a build's etcd or of one of its tools, or else it lay in the same folder. */
function originOf(
  {file, sha256}: ProgramFile,
  builds: readonly [string, Build][],
  record: RunRecord,
): Origin | undefined {
  for (const [release, build] of builds) {
    const hashes = [[ETCD, build.sha256] as const, ...recordedTools(record, release)];
    const [name] = hashes.find(([, hash]) => sha256.startsWith(hash)) ?? [];
    if (name !== undefined) return {release, name};
  }
  const [near, other] = builds.filter(([, build]) => dirname(build.file) === dirname(file));
  return near === undefined || other !== undefined ? undefined : {release: near[0], name: basename(file)};
}

/** Throws InputError if the plan cannot be read. */
export function programsOf(record: RunRecord): RecordedProgram[] {
  const releases = isTestPlan(record.plan) ? [] : releasesRunIn(record);
  const builds = Object.entries(buildsIn(record.overrides ?? []) ?? {}).filter(([name]) => releases.includes(name));
  const ofBuilds = builds.flatMap(([release, {file, sha256, driver}]): RecordedProgram[] => {
    const hashes = recordedTools(record, release);
    const names = toolsNeeded(record, release).flatMap(
      (tools) => tools.find((one) => hashes.has(one)) ?? tools.slice(0, 1),
    );
    const tools = [...new Set(names)].map((name): RecordedProgram => {
      return {use: 'tool', file: join(dirname(file), name), sha256: hashes.get(name) ?? '', origin: {release, name}};
    });
    const drivers: RecordedProgram[] =
      driver !== undefined && usesDriver(record.plan)
        ? [{use: 'driver', file: driver.file, sha256: driver.sha256, origin: {release, name: DRIVER_NAME}}]
        : [];
    return [{use: 'member', file, sha256, origin: {release, name: ETCD}}, ...tools, ...drivers];
  });
  const started = startedIn(record).map(
    (one): RecordedProgram => ({...one, use: 'started', origin: originOf(one, builds, record)}),
  );
  return [...ofBuilds, ...started];
}

/** Can the record run on this computer with the files that it was made with? */
export function areProgramsAtHand(record: RunRecord): boolean {
  const builds = buildsIn(record.overrides ?? []) ?? {};
  return programsOf(record).every(({use, file, sha256, origin}) => {
    const build = use === 'started' ? undefined : builds[origin.release];
    if (build === undefined) return namedFileWith(sha256, file) !== undefined;
    const etcd = whyOtherProcessor(build) === undefined ? namedFileWith(build.sha256, build.file) : undefined;
    if (etcd === undefined || use === 'member') return etcd !== undefined;
    if (use === 'driver' && namedFileWith(sha256, file) !== undefined) return true;
    return sha256Of(join(dirname(etcd), basename(file)))?.startsWith(sha256) === true;
  });
}
