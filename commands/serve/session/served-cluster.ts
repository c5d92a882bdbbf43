// commands/serve/session/served-cluster.ts: the cluster of a case whose time is the wall clock, on real ports. What real clients do is one more kind of input.
// While it is served, nothing observes the members and the journal goes to a file; judge-served.ts makes the verdict and the record from that file.

import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {explained} from '../../../base/host/file-failure.ts';
import {requireFolder} from '../../../base/host/files.ts';
import {inputErrorIn} from '../../../base/host/host-lack.ts';
import {HostLimit, InputError} from '../../../base/input-error.ts';
import {RECORD_FILE} from '../../../base/run-files.ts';
import {SCHEDULE_VERSION} from '../../../base/schedule-version.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {SimulatedCluster} from '../../../cluster/engines/simulated/simulated-cluster.ts';
import type {StartSpec} from '../../../cluster/port.ts';
import {codeName} from '../../../explain/repeat/code-commit.ts';
import {overridesFor, releasesWithBinary, type VirtualEngine} from '../../../history/engine.ts';
import {WARNING_RULE_NAMES} from '../../../history/findings/independent.ts';
import type {Client} from '../../../library/api/client.ts';
import type {LeaderOptions} from '../../../library/api/cluster.ts';
import {releaseInCase} from '../../../library/file/release-range.ts';
import type {Input, JournalEntry} from '../../../library/journal/inputs.ts';
import {JournalWriter} from '../../../library/journal/journal-file.ts';
import {JOURNAL_FILE} from '../../../library/journal/journal-name.ts';
import {type ServedWorld, worldOf} from '../../../library/journal/record.ts';
import {engineOfCase} from '../../../library/run/case-world.ts';
import {Cluster, type ClusterSetup} from '../../../library/run/cluster.ts';
import {checkOptions} from '../../../library/run/define-case.ts';
import {toUs} from '../../../library/run/duration.ts';
import {MemberExited} from '../../../library/run/errors.ts';
import {EtcdError} from '../../../library/run/etcd-error.ts';
import {flagsOf} from '../../../library/run/flags.ts';
import type {Member} from '../../../library/run/member.ts';
import {checkName, checkNames} from '../../../library/run/names.ts';
import {StepFailed} from '../../../library/run/step-failed.ts';
import {shellWord} from '../../../reports/reproduce.ts';
import {newestOf} from '../../../server-core/release/released.ts';
import {WALL_EPOCH_US} from '../../../sim/clock.ts';
import type * as api from '../api.ts';
import {Front} from '../front/front.ts';
import {addressesOf, plainFlags, simulatedStart} from './border.ts';
import {type FirstState, firstStateOf} from './first-state.ts';
import {KeptInputs} from './kept-inputs.ts';
import {MemberPorts, reachable} from './member-ports.ts';
import {PacedTime} from './paced-time.ts';
import {ProcessEnds} from './process-ends.ts';
import {ServedEvents} from './served-events.ts';
import type {ServedProgram} from './served-program.ts';
import {SigningKeys} from './signing-keys.ts';

const OPTIONS: Readonly<Record<keyof api.ServeOptions, true>> = {
  members: true,
  release: true,
  flags: true,
  seed: true,
  directory: true,
  accept: true,
  binary: true,
  port: true,
  host: true,
  snapshot: true,
  dataDirs: true,
  plant: true,
  failOnWarning: true,
  ignoreWarnings: true,
  out: true,
};

/** Members on one machine with a fast disk, where users' tests usually find them. Disks are memory, so segments of the WAL are small and are purged often. */
const WORLD: Omit<ServedWorld, 'wallOffsetUs' | 'isObserved'> = {
  walSegmentBytes: 2_000_000,
  purgeUs: 2 * SECOND_US,
  link: {latencyUsMin: 10, latencyUsSpread: 10, tailOneIn: 0, bytesPerUs: 2_000},
  disk: {syncUsMin: 20, syncUsMax: 50, slowSyncOneIn: 0, bytesPerUs: 2_000},
  scheduling: {starvedOneIn: 0},
};

/** The rest of a longer text is left out. */
const MARK_LENGTH_MAX = 500;

const NO_CERTIFICATE_USERS =
  'TLS ends before the binaries: certificates are checked, but their names are no users. With authentication, log in with a password.';

/** How often the journal says how far the run has come. */
const MARK_EVERY_US = SECOND_US;

/** Resolves when the members serve clients and their ports are open. Throws InputError, and leaves nothing behind then. */
export async function startServing(options: api.ServeOptions = {}): Promise<ServedCluster> {
  checkNames(options, Object.keys(OPTIONS), 'serve');
  const {seed = 1, members, out} = options;
  checkOptions(members === undefined ? {} : {members}, 'serve');
  if (!Number.isSafeInteger(seed) || seed < 0)
    throw new InputError(`serve: seed: ${seed} is no whole number from 0 on`);
  if (out !== undefined) requireFolder(out, '--out');
  const {failOnWarning: fails = false, ignoreWarnings: off = []} = options;
  for (const name of off) checkName(name, WARNING_RULE_NAMES, 'serve: ignoreWarnings: there is no rule');
  const engine = {...engineOfCase(options), ...((fails || off.length > 0) && {warnings: {fails, off}})};
  const first = await firstStateOf(options);
  let cluster: ServedCluster | undefined;
  const front = new Front((input) => cluster?.receive(input));
  const ports = await MemberPorts.reserve(front, options, options.directory);
  try {
    cluster = new ServedCluster(partsOf({...options, seed, engine}, first, front, ports));
    await cluster.begin();
    return cluster;
  } catch (error) {
    await (cluster?.discard() ?? ports.close());
    // The flags or the data are the user's.
    const isOfInput = error instanceof MemberExited || error instanceof EtcdError || error instanceof StepFailed;
    throw isOfInput ? new InputError(error.message) : error;
  }
}

interface Parts extends Pick<ClusterSetup, 'names' | 'release' | 'flags'> {
  readonly port: SimulatedCluster;
  readonly journal: JournalWriter;
  readonly first: FirstState;
  readonly front: Front;
  readonly ports: MemberPorts;
  readonly keys: SigningKeys;
  /** The folder stays also if the verdict is `ok`. */
  readonly isKept: boolean;
}

function partsOf(
  options: api.ServeOptions & {seed: number; engine: VirtualEngine},
  first: FirstState,
  front: Front,
  ports: MemberPorts,
): Parts {
  const {engine} = options;
  const withBinary = releasesWithBinary(engine);
  const {
    members = first.data.length || 3,
    release = withBinary?.[0] ?? first.release ?? newestOf(),
    flags = {},
    seed,
    plant,
    out,
  } = options;
  const names = Array.from({length: members}, (_, index) => `m${index + 1}`);
  const releaseOf = (name: string) =>
    typeof release === 'string' ? release : (release[name] ?? Object.values(release)[0] ?? '');
  const cluster = Object.fromEntries(names.map((name) => [name, releaseInCase(releaseOf(name), engine, 'v2-and-v3')]));
  // Clients compare the times in tokens and in the v2 API with their own clocks.
  const served = {...WORLD, wallOffsetUs: Date.now() * 1_000 - WALL_EPOCH_US, isObserved: first.hasHistory};
  const overrides = (withBinary ?? engine.warnings) && overridesFor(engine);
  const world = worldOf({seed, plant, overrides}, {keyFiles: {}, served});
  const port = new SimulatedCluster({...world, isObserved: false, keepsAllCores: true});
  const stamp = new Date()
    .toISOString()
    .replaceAll(/[-:]|\..*/g, '')
    .replace('T', '-');
  const start = join(out ?? tmpdir(), `${out === undefined ? 'etcdsim-' : ''}serve-${stamp}-`);
  const folder = explained(start, 'write', () => mkdtempSync(start));
  const accept = options.accept?.map(({check, why}) => ({check, why}));
  const journal = new JournalWriter(join(folder, JOURNAL_FILE), {
    codeVersion: codeName(),
    seed,
    plant,
    accept,
    cluster,
    served,
    schedule: SCHEDULE_VERSION,
    overrides,
  });
  const keys = new SigningKeys(options.directory ?? '.');
  return {names, release, flags, port, journal, first, front, ports, keys, isKept: out !== undefined};
}

export class ServedCluster extends Cluster implements api.ServedCluster {
  declare readonly port: SimulatedCluster;
  declare readonly time: PacedTime;
  /** Undefined: etcdsim has started no command. */
  command: ServedProgram | undefined;
  /** The text of the first call of fail(). */
  reportedFailure: string | undefined;
  private readonly parts: Parts;
  private readonly events: ServedEvents;
  private isOpen = false;
  private readonly processEnds = new ProcessEnds((process, hasEnded) =>
    this.time.soon(() => this.driver.perform({do: 'follow-process', process, hasEnded})),
  );
  private markedUs = 0;
  private closed: Promise<api.ServedRun> | undefined;

  constructor(parts: Parts) {
    const {port, journal, names, release, flags} = parts;
    const time = new PacedTime(port.sim.kernel);
    const kept = new KeptInputs(journal.head);
    const write = (entry: JournalEntry): void => {
      journal.entry(entry);
      kept.add(entry.input);
    };
    const stage = {port, time, write, prepare: (input: Input): Input => this.prepared(input)};
    super({stage, names, release, flags, random: port.random('case')});
    this.parts = parts;
    this.events = new ServedEvents(port, time, journal, kept);
    this.exits.onAcknowledge = (member) => {
      // A replay must have come as far.
      this.markProgress();
      journal.mark({expectedExit: member});
    };
    time.hooks = {
      beforeEvents: () => journal.flush(),
      afterEvents: () => {
        if (port.nowUs() - this.markedUs >= MARK_EVERY_US) this.markProgress();
        this.events.look();
      },
      failed: (error) => {
        // A replay on a computer without that limit must not fail, so the journal then ends at its last mark.
        const mistake = inputErrorIn(error);
        if (mistake === undefined) this.markProgress();
        void parts.ports.close();
        const message = mistake?.message ?? error.stack ?? error.message;
        this.events.tell({kind: 'failure', atUs: port.nowUs(), message, ...(mistake && {isOfInput: true})});
      },
    };
  }

  /** The first election takes no real time: the ports open after it. */
  async begin(): Promise<void> {
    const {first, front, ports, keys} = this.parts;
    await first.start(this);
    this.driver.perform({do: 'open-gate'}).onOutput((output) => {
      if (output.kind === 'pause') this.command?.setPaused(output.isPaused);
      else front.take(keys.outward(output));
    });
    front.processOf = (socket) => {
      const pid = this.command?.ownerOf(socket);
      if (pid !== undefined) this.processEnds.follow(pid);
      return pid;
    };
    for (const member of this.members) await ports.open(member.name, plainFlags(member));
    this.isOpen = true;
    this.parts.journal.flush();
    this.time.pace();
  }

  /** What the user should know about the first state. */
  get notes(): readonly string[] {
    const {first, flags} = this.parts;
    const hasCertificates = Object.keys(flags).some(
      (flag) => /client[-_]cert[-_]auth$/i.test(flag) && !/peer/i.test(flag),
    );
    return hasCertificates && this.port.model === undefined ? [...first.notes, NO_CERTIFICATE_USERS] : first.notes;
  }

  /** For the front. */
  receive(input: Extract<Input, {do: 'outside'}>['input']): void {
    this.time.soon(() => this.driver.perform({do: 'outside', input: this.parts.keys.inward(input)}));
  }

  private prepared(input: Input): Input {
    const {ports, keys, first, names, flags} = this.parts;
    if (input.do === 'add-machine') {
      const {member} = input;
      const start = {release: this.initialRelease(member), flags: flagsOf(flags, member)};
      return {...input, addresses: addressesOf(ports, member, start, first.data[names.indexOf(member)])};
    }
    if (input.do === 'begin-fault' && input.kind.kind === 'pause-client' && this.command === undefined)
      throw new InputError('pause-client: etcdsim can pause only a program that it has started; use serve -- COMMAND');
    if (input.do !== 'start') return input;
    const spec = simulatedStart(input.member, input.spec, ports, keys);
    if (this.isOpen) this.follow(input.member, input.spec);
    // A binary speaks what its peer URL says, and the certificates of the user stay outside.
    const needsPeerTls = this.port.model === undefined && this.port.urls(input.member).peerUrl.startsWith('https:');
    return {...input, spec: needsPeerTls ? {...spec, flags: {...spec.flags, 'peer-auto-tls': 'true'}} : spec};
  }

  /** A start does not wait for ports, so one that is in use is only reported. */
  private follow(member: string, spec: StartSpec): void {
    this.parts.ports.open(member, plainFlags(spec)).catch((error: Error) => {
      this.events.tell({kind: 'warning', atUs: this.port.nowUs(), message: error.message});
    });
  }

  private markProgress(): void {
    const {sim} = this.port;
    const failure = this.time.ownFailure?.message;
    this.markedUs = sim.nowUs;
    this.parts.journal.mark({event: sim.kernel.eventCount, atUs: sim.nowUs, digest: sim.digest(), failure});
    this.parts.journal.flush();
  }

  get journal(): string {
    return this.parts.journal.path;
  }

  get endpoints(): readonly string[] {
    return this.members.map(({name}) => this.urls(name).clientUrl);
  }

  urls(member: string): api.ServedUrls {
    const {client = [], peer = [], http = []} = this.parts.ports.urlsOf(member, plainFlags(this.member(member)));
    const [clientUrl = '', peerUrl = '', httpUrl] = [client, peer, http].map(([url]) => url && reachable(url));
    return {clientUrl, peerUrl, ...(httpUrl === undefined ? {} : {httpUrl})};
  }

  mark(text: string): void {
    this.driver.perform({do: 'mark', text: markText(text, 'mark')});
  }

  fail(text: string): void {
    const said = markText(text, 'fail');
    this.driver.perform({do: 'mark', text: said, isFailure: true});
    this.reportedFailure ??= said;
  }

  onEvent(listener: (event: api.ServedEvent) => void): () => void {
    return this.events.on(listener);
  }

  /** From inside: real clients may have enabled authentication, without a password for root. */
  override async leader({not, within = '60s', ...rest}: LeaderOptions = {}): Promise<Member> {
    checkNames(rest, ['not', 'within'], 'leader');
    const found = () => this.members.find((one) => one.name === this.port.leader() && one !== not);
    await this.time.until(() => found() !== undefined, toUs(within, 'within'));
    const leader = found();
    if (leader === undefined) throw new StepFailed({kind: 'no-member-leads'});
    return leader;
  }

  override exec(): never {
    throw new InputError('exec: is for cases; a served cluster has real ports, so start your program as usual');
  }

  /** A port in use is noticed before the cluster waits for the member. */
  override async addMember(...[name, options = {}]: Parameters<Cluster['addMember']>): Promise<Member> {
    const {release, flags} = this.member(name);
    await this.parts.ports.open(name, plainFlags({release, flags: {...flags, ...flagsOf(options.flags ?? {}, name)}}));
    return super.addMember(name, options);
  }

  override async restore(...[from, options]: Parameters<Cluster['restore']>): Promise<Client> {
    if (this.isOpen)
      for (const name of options.members) await this.parts.ports.open(name, plainFlags(this.member(name)));
    return super.restore(from, options);
  }

  close(): Promise<api.ServedRun> {
    this.closed ??= this.end();
    return this.closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.closed !== undefined) return void (await this.closed);
    const run = await this.close();
    const {verdict, findings, record = run.journal} = run;
    if (verdict === 'ok') return;
    const {check, message} = findings.find(({kind}) => kind === verdict) ?? {};
    const {CaseFailed} = await import('../../../library/run/simulate-case.ts');
    throw new CaseFailed(`${verdict}: ${check}: ${message} (${record})`, {...run, failure: undefined});
  }

  private async stop(): Promise<void> {
    this.time.close();
    this.port.close();
    this.parts.journal.close();
    await this.parts.ports.close();
  }

  /** From now on the cluster is only served: it has no journal, and so no verdict. End it with discard(). */
  stopRecording(): void {
    this.parts.journal.close();
    rmSync(dirname(this.journal), {recursive: true, force: true});
  }

  /** For a cluster that did not begin, or is not checked. */
  async discard(): Promise<void> {
    await this.stop();
    rmSync(dirname(this.journal), {recursive: true, force: true});
  }

  /** The replay has members of its own, and needs the memory of these. */
  private freeMembers(): void {
    if (this.port.model === undefined) return;
    this.events.close();
    for (const name of this.named) {
      const machine = this.port.machines.machine(name);
      machine.kill();
      machine.disk.discard();
    }
  }

  private withJournal({message}: InputError): InputError {
    return new InputError(`${message}. To check the run so far: etcdsim replay ${shellWord(this.journal)}`);
  }

  private async end(): Promise<api.ServedRun> {
    const {time, port, parts} = this;
    this.processEnds.close();
    if (time.ownFailure === undefined) {
      this.calm();
      this.markProgress();
    }
    await this.stop();
    const mistake = inputErrorIn(time.ownFailure);
    if (mistake !== undefined) throw this.withJournal(mistake);
    this.freeMembers();
    const {judgeServed, writeRecord} = await import('./judge-served.ts');
    const failed = this.programs.find(({failure}) => failure !== undefined);
    const {problem} = parts.journal;
    const {record, isWhole, notes} = await judgeServed(this.journal, {
      failure: failed && new Error(`program ${failed.name}: ${String(failed.failure)}`),
      endsEarly: problem && `its journal ends early, because it could not be written: ${problem}`,
    }).catch((error: unknown) => {
      throw error instanceof HostLimit ? this.withJournal(error) : error;
    });
    const {verdict, findings, warnings = [], leftOut = [], digest, statistics} = record;
    const operationCount = record.excerpt === undefined ? record.operations.length : statistics.operationCount;
    const result = {
      verdict,
      findings,
      warnings,
      leftOut,
      digest,
      virtualUs: port.nowUs(),
      slippedUs: time.slippedUs,
      operationCount,
      requestCount: operationCount + (record.calls?.length ?? 0) + (record.watches?.length ?? 0),
    };
    const folder = dirname(this.journal);
    if (!parts.isKept && verdict === 'ok') {
      rmSync(folder, {recursive: true, force: true});
      return {...result, record: undefined, journal: undefined, notes};
    }
    const path = join(folder, RECORD_FILE);
    const why = writeRecord(path, record);
    if (why !== undefined)
      return {
        ...result,
        record: undefined,
        journal: this.journal,
        notes: [
          ...notes,
          `There is no record: ${why}.${problem === undefined ? ` The run is in ${this.journal}.` : ''}`,
        ],
      };
    if (isWhole) rmSync(this.journal);
    return {...result, record: path, journal: isWhole ? undefined : this.journal, notes};
  }
}

function markText(text: unknown, verb: string): string {
  if (typeof text !== 'string' || text.trim() === '')
    throw new InputError(`${verb}: give a text that says what has happened`);
  return text.slice(0, MARK_LENGTH_MAX);
}
