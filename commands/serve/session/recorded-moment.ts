// commands/serve/session/recorded-moment.ts: the members of a recorded run as they were at one moment. The run is repeated up to it, and then stands still.

import {readText} from '../../../base/host/files.ts';
import {InputError} from '../../../base/input-error.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {SimulatedOptions} from '../../../cluster/engines/model/simulated-options.ts';
import {SimulatedCluster} from '../../../cluster/engines/simulated/simulated-cluster.ts';
import {exactSeconds} from '../../../deployment/files/member-disk.ts';
import {codeName, isOfThisCode} from '../../../explain/repeat/code-commit.ts';
import {repeatRecord} from '../../../explain/repeat/repeat-record.ts';
import {virtualEngineOf} from '../../../history/engine.ts';
import {decodeRunRecord} from '../../../history/record-text.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import type {JournalEntry} from '../../../library/journal/inputs.ts';
import {type JournalMark, openJournal} from '../../../library/journal/journal-file.ts';
import {isJournal} from '../../../library/journal/journal-name.ts';
import {isCasePlan, readCasePlan, worldOf} from '../../../library/journal/record.ts';
import {inputsOf} from '../../../library/journal/recorded-inputs.ts';
import {JournalPlayer, replayCase} from '../../../library/journal/replay.ts';
import {parseRecordedPlan} from '../../../scenarios/plan/plan.ts';
import {planUntil} from '../../../scenarios/plan/run-plan.ts';
import {isV2Only} from '../../../server-core/release/released.ts';
import type {EtcdServer} from '../../../server-core/server/server.ts';
import {judgeServed} from './judge-served.ts';

/** Microseconds since the start of the run, or the moment of its first finding. */
export type MomentWanted = number | 'failure';

/** A member that had files. */
export interface StillMember {
  readonly name: string;
  readonly release: string;
  /** It had no server: this one is what its start makes of its files, before it hears from another member. */
  readonly wasDown: boolean;
  /** Nothing runs in it any more. A string says why there is none. */
  readonly server: EtcdServer | string;
  /** On its own clock. */
  readonly monotonicUs: number;
}

export interface RecordedMoment {
  readonly atUs: number;
  readonly members: readonly StillMember[];
  readonly notes: readonly string[];
}

interface Stopped {
  readonly port: SimulatedCluster;
  readonly notes: readonly string[];
}

/** How long a member may take to read its files. */
const START_US_MAX = 60 * SECOND_US;

/** `path`: a run record, or the journal of a served run. Throws InputError. */
export async function recordedMoment(path: string, at: MomentWanted): Promise<RecordedMoment> {
  const {port, notes} = isJournal(path)
    ? await journalUntil(path, at)
    : await recordUntil(decodeRunRecord(readText(path), path), path, at);
  const starts = port.recorder.timeline.flatMap((event) =>
    event.kind === 'start' ? [[event.member, event.release] as const] : [],
  );
  const members = [...new Map(starts)]
    .filter(([name]) => port.files.list(name).length > 0)
    .map(([name, release]) => stillMember(port, name, release))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', {numeric: true}));
  const atUs = port.nowUs();
  if (members.length === 0)
    throw new InputError(`--at: no member has data at ${exactSeconds(atUs)}; choose a later moment`);
  if (members.every(({release}) => isV2Only(release)))
    throw new InputError(
      `--at: at ${exactSeconds(atUs)} no member has the v3 API, and only that can be read at a moment`,
    );
  return {atUs, members, notes};
}

function requireModel(run: Pick<RunRecord, 'overrides'>, path: string): void {
  if (virtualEngineOf(run).program === 'binary')
    throw new InputError(`${path}: --at reads members of the model, and these were binaries; try the command logs`);
}

async function recordUntil(recorded: RunRecord, path: string, at: MomentWanted): Promise<Stopped> {
  requireModel(recorded, path);
  // Other code may make another run of it, and the user must know.
  const {record, repeated} =
    isOfThisCode(recorded) && recorded.statistics.eventCount > 0
      ? {record: recorded, repeated: undefined}
      : await repeatRecord(recorded, path, {searches: at === 'failure'});
  const notes = repeated === undefined ? [] : [repeated.message];
  const {atUs, atEvent} = at === 'failure' ? failureOf(record, path) : {atUs: at, atEvent: undefined};
  requireWithin(atUs, record.statistics.simulatedUs);
  if (!isCasePlan(record.plan))
    return {
      port: planUntil(
        parseRecordedPlan(record.plan, path),
        {seed: record.seed, plant: record.plant, engine: virtualEngineOf(record), untilEvent: atEvent},
        atUs,
      ),
      notes,
    };
  if (atEvent !== undefined) return {port: replayCase(record, path, {lastEvent: atEvent}), notes};
  const plan = readCasePlan(record.plan, path);
  return {port: inputsUntil({...worldOf(record, plan), isObserved: false}, inputsOf(record, path), atUs).port, notes};
}

/** In little memory, so also beyond the part of a long run that has a record. */
async function journalUntil(path: string, at: MomentWanted): Promise<Stopped> {
  const {head, lines, isCutOff} = openJournal(path);
  requireModel(head, path);
  const atUs = at === 'failure' ? failureOf((await judgeServed(path)).record, path).atUs : at;
  const world = {...worldOf(head, {keyFiles: {}, served: head.served}), isObserved: false};
  const {port, lastUs, isSame} = inputsUntil(world, lines(), atUs);
  if (at !== 'failure') requireWithin(atUs, lastUs, isCutOff ? 'the journal ends early,' : 'the run ends');
  return {
    port,
    notes: isSame
      ? []
      : [
          `this run differs from the served one: it was served by etcdsim ${head.codeVersion}, and this is ${codeName()}.`,
        ],
  };
}

/** `lastUs`: the time of the first line after the moment, or else of the last one. */
function inputsUntil(world: SimulatedOptions, lines: Iterable<JournalEntry | JournalMark>, atUs: number) {
  const player = new JournalPlayer(world, () => undefined);
  const {port} = player;
  const {sim} = port;
  let lastUs = 0;
  let isSame = true;
  for (const line of lines) {
    if ('expectedExit' in line) continue;
    lastUs = line.atUs;
    if (lastUs > atUs) break;
    player.reach(line);
    if ('input' in line) player.perform(line.input);
    else isSame &&= line.digest === sim.digest();
  }
  // A mistyped time must not be simulated.
  sim.runUntil(Math.min(atUs, lastUs + 10 * START_US_MAX));
  return {port, lastUs, isSame};
}

function requireWithin(atUs: number, endUs: number, ending = 'the run ends'): void {
  if (atUs > endUs) throw new InputError(`--at: ${ending} at ${exactSeconds(endUs)}`);
}

/** When the first finding shows. A lost write shows in the final states. */
function failureOf({findings, verdict, operations, statistics}: RunRecord, path: string) {
  const found = findings.find(({kind}) => kind === verdict);
  if (found === undefined) throw new InputError(`--at failure: ${path} has no finding; give a time, as in --at 12s`);
  const {atEvent, check, operations: [first = -1] = []} = found;
  const {returnUs = found.atUs} = operations.find(({id}) => id === first) ?? {};
  const shownUs = atEvent === undefined && check === 'durability' ? undefined : returnUs;
  return {atEvent, atUs: atEvent === undefined ? (shownUs ?? statistics.simulatedUs) : statistics.simulatedUs};
}

function stillMember(port: SimulatedCluster, name: string, release: string): StillMember {
  const running = port.inside?.server(name);
  const monotonicUs = port.machines.machine(name).clock.monotonicUs();
  const wasDown = port.stateOf(name).kind === 'down' || port.stateOf(name).kind === 'exited';
  if (isV2Only(release)) return {name, release, wasDown, monotonicUs, server: `etcd ${release} has no v3 API`};
  return {
    name,
    release,
    monotonicUs,
    wasDown: running === undefined,
    server: running ?? startedAlone(port, name, release),
  };
}

/** In a world of its own, on a copy of its files, until it has applied what its files show as committed. */
function startedAlone({files}: SimulatedCluster, name: string, release: string): EtcdServer | string {
  const alone = new SimulatedCluster({seed: 1, isObserved: false});
  for (const path of files.list(name)) alone.files.write(name, path, files.read(name, path) ?? new Uint8Array());
  // With `existing`, a member without a log does not begin a cluster of its own.
  const initialCluster = [{name, peerUrl: alone.urls(name).peerUrl}];
  alone.start(name, {release, flags: {}, initialCluster, initialClusterState: 'existing', forceNewCluster: false});
  const isDone = (): boolean => {
    const server = alone.inside?.server(name);
    return server === undefined
      ? alone.stateOf(name).kind !== 'starting'
      : server.appliedIndex >= server.raft.node.committed;
  };
  alone.runUntil(isDone, START_US_MAX);
  const state = alone.stateOf(name);
  return (
    alone.inside?.server(name) ?? `it does not start on its files${state.kind === 'exited' ? `: ${state.message}` : ''}`
  );
}
