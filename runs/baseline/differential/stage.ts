// runs/baseline/differential/stage.ts: runs the batches on the build, and keeps which actions have executed the change. Later batches,
// the costs and the search for holds all follow from that.
// Guarantee: it is a function of the binaries and the change. A thread that needs what another has run reads it, or runs it again.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../../base/assert.ts';
import {writeText} from '../../../base/host/files.ts';
import {fingerprintOf} from '../../../base/host/fingerprint.ts';
import type {Action} from '../experiments/actions/action.ts';
import {isEvent} from '../experiments/draft.ts';
import {type Labs, labsOf} from '../experiments/lab.ts';
import type {ExperimentsTask, Subject} from '../experiments/task.ts';
import {type Batch, type Batches, batchesOf, type Earlier} from './batches.ts';
import {ChangeProbe} from './change-probe.ts';
import {runScripts, type ScriptRun} from './run-scripts.ts';
import {actionsByMove, type Execution, type Script} from './script.ts';
import {START_OF_SERVER} from './server-start.ts';
import {type Groups, groupsOf} from './setting-groups.ts';
import {allForms, allPairs} from './tables/requests.ts';
import {halvesOf} from './tables/starts.ts';

/** Scripts that were run in one call. The baseline must get the same list, so that its clusters have the same history. */
export interface Round {
  readonly scripts: readonly Script[];
  readonly runs: readonly ScriptRun[];
}

/** The same on every thread and machine. */
export const FIRST_SEED = 1;
/** A bug of both builds can end a member at many requests of one script. */
const ROUNDS_MAX = 8;

/** What a script has not come to: the other settings of a start that has failed, or the requests after an exit. */
function restOf(script: Script, {observed, isWhole, reached}: ScriptRun): Script[] {
  const start = [...observed.values()].find(({source, place}) => source === 'response' && place === START_OF_SERVER);
  if (start?.value.includes('exit') === true) return script.actions.length === 0 ? halvesOf(script) : [];
  const last = actionsByMove(script)[reached.length - 1];
  const at = isWhole || last === undefined ? -1 : script.actions.indexOf(last);
  return at < 0 || at === script.actions.length - 1 ? [] : [{...script, actions: script.actions.slice(at + 1)}];
}

function executionsIn(script: Script, {reached}: ScriptRun): Execution[] {
  const actions = actionsByMove(script);
  // The last pause belongs to the only action, which may have begun something in the background.
  const actionAt = (move: number): Action | undefined =>
    actions[move] ?? (script.actions.length === 1 ? script.actions[0] : undefined);
  const hits = reached.flatMap((names, move) => names.map((name) => ({name, action: actionAt(move)})));
  return [...Map.groupBy(hits, ({action}) => action)].flatMap(([action, own]) =>
    action === undefined ? [] : [{site: script.site, action, names: [...new Set(own.map(({name}) => name))]}],
  );
}

export class Stage implements Earlier {
  readonly batches: Batches;
  readonly probe: ChangeProbe;
  /** They send every request, whatever bugs a release is known to have. */
  readonly labs: Labs;
  /** The causes that this thread has reported. */
  readonly known = new Set<string>();
  private readonly subject: Subject;
  private readonly folder: string | undefined;
  private readonly kept = new Map<string, unknown>();

  /** Throws InputError. */
  constructor(subject: Subject, sharedFolder: string | undefined) {
    this.subject = subject;
    this.folder = sharedFolder && join(sharedFolder, fingerprintOf(subject).slice(0, 16));
    this.batches = batchesOf(subject);
    this.probe = new ChangeProbe(subject.build.build, subject.change);
    this.labs = labsOf({...subject, hasExemptions: false});
  }

  runOnBuild(batch: Batch): Round[] {
    const {probe, labs} = this;
    const rounds: Round[] = [];
    for (let scripts = batch.scripts(this); scripts.length > 0 && rounds.length < ROUNDS_MAX;) {
      const runs = runScripts(labs.build, scripts, {seed: FIRST_SEED, probe, isWide: true});
      rounds.push({scripts, runs});
      scripts = scripts.flatMap((script, at) => restOf(script, runs[at] as ScriptRun));
    }
    if (batch.plansHolds === true) this.keep(this.keyOf(batch), () => executionsOfRounds(rounds));
    return rounds;
  }

  /** Of the batches that fit, and from which holds are planned. */
  executions(fits: (batch: Batch, index: number) => boolean): Execution[] {
    if (!this.probe.knowsChange) return [];
    return this.batches.all
      .filter((batch, index) => batch.plansHolds === true && fits(batch, index))
      .flatMap((batch) => this.keep(this.keyOf(batch), () => executionsOfRounds(this.runOnBuild(batch))));
  }

  /** If the change is not known, the states get only the usual forms, because all would take many minutes. */
  reachingRequests = (): Action[] => {
    const names = new Set(this.executions(({topic}) => topic === 'requests').map(({action}) => action.name));
    return [...allForms(), ...allPairs()].filter(({name}) => names.has(name));
  };

  executionsOf = (topics: readonly Batch['topic'][]): Execution[] =>
    this.executions(({topic, hasPeers}) => topics.includes(topic) && hasPeers !== true);

  reachingKindsOfCallers = (): Set<string> =>
    new Set(this.executions(({topic}) => topic === 'callers').map(({action}) => action.kind));

  groups = (): Groups => this.keep('groups', () => groupsOf(this.labs.build, this.labs.baseline ?? this.labs.build));

  /** One action for each kind and each way through the change is enough to list the calls. */
  failedCalls = (): Script[] =>
    this.keep('errors', () => {
      const all = this.executions(({topic}) => topic === 'requests' || topic === 'faults').filter(
        ({action}) => action.isRead !== true || action.rank === 0,
      );
      const ways = Map.groupBy(all, ({action, names}) => `${isEvent(action) ? '' : action.kind} ${names.toSorted()}`);
      return this.failedCallsOf([...ways.values()].flatMap((own) => own.slice(0, 1)));
    });

  /** A script for each call on a file that these actions make below a changed function. */
  failedCallsOf(executions: readonly Pick<Execution, 'site' | 'action'>[]): Script[] {
    const changed = new Set(this.subject.change?.changed);
    const scripts = executions.map(({site, action}): Script => ({site, actions: [action]}));
    const runs = runScripts(this.labs.build, scripts, {seed: FIRST_SEED, listsFileCalls: true, isWide: true});
    const seen = new Set<string>();
    return scripts.flatMap((script, at) =>
      (runs[at]?.fileCalls ?? []).slice(0, actionsByMove(script).length).flatMap((calls, move) =>
        calls.flatMap(({functions, ...call}) => {
          const below = functions.slice(0, functions.findLastIndex((name) => changed.has(name)) + 1);
          const way = `${call.call} ${below}`;
          return below.length === 0 || seen.has(way) || !seen.add(way)
            ? []
            : [{...script, failedCall: {...call, move}}];
        }),
      ),
    );
  }

  private keyOf(batch: Batch): string {
    return String(this.batches.all.indexOf(batch));
  }

  private keep<T>(key: string, make: () => T): T {
    const path = this.folder && join(this.folder, `${key}.json`);
    const value = (this.kept.get(key) ?? readShared(path)) as T | undefined;
    this.kept.set(key, value ?? make());
    if (value === undefined) writeShared(path, this.kept.get(key));
    return this.kept.get(key) as T;
  }
}

const executionsOfRounds = (rounds: readonly Round[]): Execution[] =>
  rounds.flatMap(({scripts, runs}) =>
    scripts.flatMap((script, at) => executionsIn(script, must(runs[at], 'each has a run'))),
  );

/** The files only save time, so one that is missing or cannot be written is no error. */
function readShared(path: string | undefined): unknown {
  try {
    return path && JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

function writeShared(path: string | undefined, value: unknown): void {
  try {
    if (path !== undefined) writeText(path, JSON.stringify(value));
  } catch {
    // See readShared().
  }
}

let last: {readonly key: string; readonly stage: Stage} | undefined;

/** One for each thread. Throws InputError. */
export function stageOf({
  build,
  baseline,
  change,
  others,
  hasExemptions,
  plant,
  sharedFolder,
}: Subject & Pick<ExperimentsTask, 'sharedFolder'>): Stage {
  const subject = {build, baseline, change, others, hasExemptions, plant};
  const key = JSON.stringify(subject);
  if (last?.key !== key) last = {key, stage: new Stage(subject, sharedFolder)};
  return last.stage;
}
