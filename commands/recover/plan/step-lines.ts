// commands/recover/plan/step-lines.ts: the commands of each step of a recovery.
// Guarantee: no command deletes or overwrites a file of the user, and no member that serves is stopped without consent, unless
// the others are a quorum.
import {must, unreachable} from '../../../base/assert.ts';
import {DATABASE} from '../../../deployment/examination/inputs/inputs.ts';
import {isForced, type Machine} from '../../../deployment/examination/stored/members.ts';
import {sha256Of} from '../../../deployment/files/snapshot-file.ts';
import type {Command} from '../../../deployment/plan/lines.ts';
import {word} from '../../../deployment/plan/lines.ts';
import {afterStart, linesOf} from '../../../deployment/plan/manager.ts';
import {writtenIn} from '../../../deployment/plan/setting-words.ts';
import {showsSettings} from '../../../deployment/plan/shell/manager-functions.ts';
import {fileTool, restoreCommand} from '../../../deployment/plan/shell/restore.ts';
import type {State} from '../../../deployment/plan/states.ts';
import {listed} from '../../../reports/format.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import type {Cleaning, Forced, ListedPeer, RecoveryStep, Repair, Source} from '../steps.ts';
import {givenDatabase} from '../trial.ts';
import {aloneOn, checksOn, comparisonOn} from './first-step.ts';
import {GIVEN} from './functions.ts';
import {configOf, type Plan} from './plan.ts';

interface Work {
  readonly byHand?: readonly string[];
  readonly from?: readonly State[];
  readonly commands: readonly Command[];
  readonly leaves?: readonly State[];
}

/** A step on the machines that have the same work. */
export interface Block extends Work {
  readonly machines: readonly Machine[];
}

export interface PrintedStep {
  readonly title: string;
  readonly blocks: readonly Block[];
}

type Of<Kind> = Extract<RecoveryStep, {readonly kind: Kind}>;

const STOPPED: readonly State[] = [['is_stopped']];
const SERVING: readonly State[] = [['answers']];
const WITH_NEW_DATA: readonly State[] = [['has_new_data']];
const COPY = 'copy_to "$PWD/etcd-copy-$mark"';

const namesOf = (machines: readonly Machine[]): string => listed(machines.map(({name}) => name));
const urlsOf = (machines: readonly Machine[]): string => word(machines.map(({clientUrls}) => clientUrls[0]).join());
const clusterText = (members: readonly ListedPeer[]): string =>
  members.flatMap(({name, peerUrls}) => peerUrls.map((url) => `${name}=${url}`)).join();
const peerWordsOf = (members: readonly Pick<ListedPeer, 'peerUrls'>[]): string[] =>
  [...new Set(members.flatMap(({peerUrls}) => peerUrls))].filter((url) => /^https?:/.test(url)).map(word);
const cleaningFunctions = ({freesSpace, disarms}: Cleaning): string[] => [
  ...(disarms ? ['disarm'] : []),
  ...(freesSpace ? ['free_space'] : []),
];

/** Machines with the same work share a block. */
function stepOn(title: string, machines: readonly Machine[], workOf: (machine: Machine) => Work): PrintedStep {
  const groups = Map.groupBy(machines, (machine) => JSON.stringify(workOf(machine)));
  return {title, blocks: [...groups.values()].map((same) => ({machines: same, ...workOf(same[0] as Machine)}))};
}

export class StepLines {
  private readonly plan: Plan;
  /** Those that the steps so far have started. */
  private readonly running: Machine[] = [];
  /** Those that a step has stopped. The manifest of a static pod is then in another folder. */
  private readonly stopped = new Set<Machine>();
  private checkedCount = 0;
  private hasCopied = false;

  constructor(plan: Plan) {
    this.plan = plan;
  }

  all(): PrintedStep[] {
    const {outage, steps, stopsAll} = this.plan;
    const checks = stepOn('Check each machine; this changes nothing', outage.machines, (machine) => ({
      commands: checksOn(this.plan, machine),
    }));
    const printed = steps.flatMap((step) => this.of(step));
    // A static pod restarts when its manifest changes, so a cluster that is to stop does that first.
    return [checks, ...printed.toSpliced(stopsAll ? 1 : 0, 0, ...this.install())];
  }

  private machine(name: string): Machine {
    return must(
      this.plan.outage.machines.find((one) => one.name === name),
      'a step names a machine',
    );
  }

  /** On the first machine that has steps left. */
  private onFirst(title: string, work: Work): PrintedStep {
    return {title, blocks: [{machines: this.running.slice(this.checkedCount).slice(0, 1), ...work}]};
  }

  /** Those that were started serve, so they are a quorum without any other member. */
  private serving(): State[] {
    return this.running.length === 0 ? [] : [['all_answer', urlsOf(this.running)]];
  }

  /** Those that an earlier step has stopped, and that have their start after `machines`. A StatefulSet starts all at once. */
  private stillDown(machines: readonly Machine[]): State[] {
    const {outage, site, stopsAll} = this.plan;
    const others = (stopsAll ? outage.machines : [...this.stopped]).filter(
      (one) => !machines.includes(one) && !this.running.includes(one),
    );
    const urls = peerWordsOf(others);
    return site.manager.kind === 'stateful-set' || urls.length === 0 ? [] : [['stay_down', ...urls]];
  }

  private of(step: RecoveryStep): PrintedStep[] {
    const named = (names: readonly string[]): Machine[] => names.map((name) => this.machine(name));
    switch (step.kind) {
      case 'stop-and-copy':
        return [this.stopAndCopy()];
      case 'stop': {
        const machines = named(step.members);
        for (const machine of machines) this.stopped.add(machine);
        // A member of another history can serve in a cluster of its own.
        const consentOf = ({foreign}: Machine): string[] => (foreign === undefined ? [] : ['may_stop']);
        const when = this.running.length === 0 ? 'which would make the others exit' : 'once the others serve';
        return [
          stepOn(`Stop ${namesOf(machines)}, ${when}`, machines, (machine) => ({
            from: this.serving(),
            commands: ['is_not_newer', ...consentOf(machine), 'stop_member', 'make_folders'],
            leaves: STOPPED,
          })),
        ];
      }
      case 'repair':
        return [this.repair(step)];
      case 'start':
        return [this.start(named(step.members))];
      case 'update-member': {
        const urls = word(this.machine(step.member).peerUrls.join());
        const update = ["within 'the new address' etcdctl member update", step.id, `--peer-urls ${urls}`];
        return [this.onFirst(`Give ${step.member} its new address`, {commands: [update]})];
      }
      case 'remove-member': {
        const work: Work = {
          from: this.serving(),
          commands: [`within 'the removal' remove_member ${step.id}`],
          leaves: [['is_removed', '"$client"', step.id]],
        };
        return [this.onFirst(`Remove ${step.name} from the list of members`, work)];
      }
      case 'clean':
        return this.clean(step.cleaning);
      case 'join':
        return [this.join(step)];
      case 'run-alone':
        return [this.runAlone(step)];
      case 'force-in-place':
        return this.forceInPlace(step.source);
      case 'restore':
        return [...this.distribute(step, named(step.members)), this.restore(step, named(step.members))];
      case 'check':
        return [this.check(step)];
      default:
        return unreachable(step);
    }
  }

  /** Members that have passed it are done, also if a machine that is to join never comes. */
  private check({revision}: Of<'check'>): PrintedStep {
    const machines = this.running.slice(this.checkedCount);
    const what = this.checkedCount === 0 ? 'has its data, takes a write, and has equal hashes' : 'is complete';
    this.checkedCount = this.running.length;
    // The operator may have corrected what made the member exit.
    const commands = [
      'start_member',
      'within "$name to serve" answers',
      `has_revision ${revision}`,
      ...(this.plan.savesV2Keys ? ['put_v2_keys'] : []),
      ["within 'the members to agree' agree", urlsOf(this.running)],
      ...afterStart(this.plan.site.manager),
    ];
    return {title: `Check that the cluster ${what}`, blocks: [{machines, commands, leaves: SERVING}]};
  }

  /** Those that can have the release which does not fit the data. */
  private withWrongBinary(): Machine[] {
    const {wrongBinary, machines, release} = this.plan.outage;
    const fits = ({config}: Machine): boolean =>
      config?.release !== undefined && minorOf(config.release) === minorOf(release);
    if (wrongBinary === undefined) return [];
    return machines.every(fits) ? [...machines] : machines.filter((machine) => !fits(machine));
  }

  private install(): PrintedStep[] {
    const {outage, site, stopsAll} = this.plan;
    const machines = this.withWrongBinary();
    if (machines.length === 0) return [];
    const change = linesOf(site.manager).replace(outage.release, stopsAll);
    const byHand = [`if it has etcd ${outage.wrongBinary?.release}: ${change}`];
    return [{title: `Install etcd ${minorOf(outage.release)}`, blocks: [{machines, byHand, commands: []}]}];
  }

  private stopAndCopy(): PrintedStep {
    this.hasCopied = true;
    // The first shell stops all pods, also if its own does not serve.
    const consent = this.plan.site.manager.kind === 'stateful-set' ? 'may_stop_all' : 'may_stop';
    const saving = this.plan.savesV2Keys ? ['save_v2_keys'] : [];
    return stepOn('Stop the members, and copy every directory', this.plan.outage.machines, (machine) => {
      const comparison = comparisonOn(this.plan, machine);
      return {
        commands: [comparison, consent, ...saving, 'stop_member', comparison, COPY, 'make_folders'],
        leaves: STOPPED,
      };
    });
  }

  /** The file that was examined, because the one on its machine may have changed since. */
  private given(path: string | undefined, withChecksum: boolean): Required<Pick<Work, 'byHand' | 'commands'>> {
    const {outage} = this.plan;
    const input = outage.history.find((one) => one.path === path);
    if (input === undefined) return {byHand: [], commands: []};
    const place = /(?:^|[/\\])member(?:[.-][^/\\]*)?[/\\]?$/.test(input.path)
      ? DATABASE.replace('member/', '')
      : DATABASE;
    const file = input.kind === 'backup' ? input.path : `${input.path.replace(/\/$/, '')}/${place}`;
    const hash = sha256Of(givenDatabase(outage, input.path, withChecksum || input.kind === 'backup')).toString('hex');
    return {
      byHand: [`copy ${file}, unpacked, to ${GIVEN} in the folder of this shell`],
      commands: [`is_given ${hash}`],
    };
  }

  private repairCommands({aside, database, index}: Repair, dir: string, target: string): Command[] {
    // A member that has tried to start can have made a database since the copy.
    const names = database !== undefined || aside.includes('db') ? ['db'] : [];
    const size = database && givenDatabase(this.plan.outage, database, false).length;
    return [
      [`set_snaps_aside "${dir}" "${target}" ${index}`, ...names],
      ...(size === undefined ? [] : [`put_database "${dir}" ${size}`]),
    ];
  }

  private repair({member, repair}: Of<'repair'>): PrintedStep {
    const {byHand, commands: checks} = this.given(repair.database, false);
    this.stopped.add(this.machine(member));
    const commands = [
      ...checks,
      'stop_member',
      'is_examined',
      ...this.repairCommands(repair, '$dir', '$work/old'),
      'chown -R "$owner" "$dir/member/"',
    ];
    return {
      title: `Make ${member} replay its WAL`,
      blocks: [{machines: [this.machine(member)], byHand, commands, leaves: STOPPED}],
    };
  }

  private settingsChecks(machine: Machine, ...more: readonly string[]): string[] {
    if (!showsSettings(this.plan.site.manager)) return [];
    return ['is_not_forced', ...(isForced(configOf(this.plan, machine)) ? ['sees_settings'] : []), ...more];
  }

  /** Where its settings are changed. */
  private fileOf(machine: Machine): string {
    const {site, stopsAll} = this.plan;
    const {manager} = site;
    const isStopped = stopsAll || this.stopped.has(machine);
    if (manager.kind === 'stateful-set') return 'the template of the StatefulSet';
    return (isStopped ? linesOf(manager).changedAt : undefined) ?? 'its configuration';
  }

  private changesOf(machine: Machine): string[] {
    const {outage, quotaBytes} = this.plan;
    const config = configOf(this.plan, machine);
    const file = this.fileOf(machine);
    const quota = writtenIn(config, outage.release, `--quota-backend-bytes=${quotaBytes}`);
    return [
      ...(isForced(config) ? [`remove force-new-cluster from ${file}`] : []),
      ...(quotaBytes === undefined
        ? []
        : [`set ${quota} in ${file}, unless its quota is higher; the default is 2 GiB`]),
    ];
  }

  /** It waits only for the process, so the machines can take it in any order. */
  private start(machines: readonly Machine[]): PrintedStep {
    const {stopsAll, site} = this.plan;
    // Otherwise, members with older logs could elect one of themselves.
    const from = [...this.serving(), ...this.stillDown(machines)];
    // It may be behind because its disk was put back, which a leader that has kept running does not expect.
    const waiting =
      this.running.length === 0 || stopsAll
        ? []
        : [['within "$name to serve" serves_or_moves_leader', urlsOf(this.running)]];
    const isStatefulSet = site.manager.kind === 'stateful-set';
    const title = `Start ${namesOf(machines)}${stopsAll ? '' : `, unless ${machines.length === 1 ? 'it runs' : 'they run'}`}`;
    const step = stepOn(title, machines, (machine) => {
      const {config} = machine;
      const changes = this.changesOf(machine);
      const isChanged = (changes.length > 0 || this.withWrongBinary().includes(machine)) && !isStatefulSet;
      const isKnown = isStatefulSet || config?.unread.every(({flag}) => flag !== undefined) === true;
      return {
        byHand: [...changes, ...(isKnown ? [] : ['make sure that its configuration has no force-new-cluster'])],
        from,
        commands: [...this.settingsChecks(machine), isChanged ? 'start_changed' : 'start_member', ...waiting],
        leaves: [['is_running']],
      };
    });
    this.running.push(...machines);
    return step;
  }

  /** A compaction cannot be undone, and a running member can delete a file while it is copied. */
  private clean(cleaning: Cleaning): PrintedStep[] {
    const needsCopy = cleaning.freesSpace && !this.hasCopied;
    this.hasCopied ||= needsCopy;
    const copy = {
      title: 'Copy every directory',
      blocks: [{machines: [...this.running], commands: [`within 'a copy' ${COPY}`]}],
    };
    const commands = cleaningFunctions(cleaning).map((name) => ['on_url', urlsOf(this.running), name]);
    const title = cleaning.freesSpace ? 'Compact, defragment, and disarm the alarm' : 'Disarm the alarm';
    return [...(needsCopy ? [copy] : []), this.onFirst(title, {from: this.serving(), commands})];
  }

  private join({member, others, asLearner}: Of<'join'>): PrintedStep {
    const {outage, steps} = this.plan;
    const machine = this.machine(member);
    const flags = ['--initial-cluster-state=existing', `--initial-cluster=${clusterText([...others, machine])}`];
    const byHand = [
      ...flags.map(
        (flag) => `set ${writtenIn(configOf(this.plan, machine), outage.release, flag)} in ${this.fileOf(machine)}`,
      ),
      ...this.changesOf(machine),
    ];
    const urls = urlsOf(this.running);
    const old = steps.some((step) => step.kind === 'remove-member') ? machine.listed?.id : undefined;
    const commands = [
      ...this.settingsChecks(machine, 'is_set_to_join'),
      ['join_cluster', urls, ...(asLearner ? ['--learner'] : [])],
      ['within "$name to join" has_joined', urls],
      ...(asLearner ? [['on_url', urls, 'within "$name to catch up" promote']] : []),
    ];
    const from: State[] = [...this.serving(), ...(old === undefined ? [] : [['is_removed', urls, old] as const])];
    this.running.push(machine);
    return {
      title: `Add ${member} again, without its files`,
      blocks: [{machines: [machine], byHand, from, commands, leaves: SERVING}],
    };
  }

  /** A member of the old cluster that still runs would take writes that are then lost. A StatefulSet has stopped all. */
  private closed(): State[] {
    const {outage, site} = this.plan;
    const urls = peerWordsOf([...outage.machines, ...outage.listed]);
    return site.manager.kind === 'stateful-set' || urls.length === 0 ? [] : [['are_closed', ...urls]];
  }

  /** They fill $part/data, and run the temporary member there. */
  private aloneWork(source: Source, folder: string, afterStart: readonly string[]): Work {
    const {byHand, commands: checks} =
      source.kind === 'file' ? this.given(source.path, true) : this.given(source.repair?.database, false);
    const filling = (): Command[] => {
      if (source.kind === 'file') {
        const tool = `${fileTool(this.plan.outage.release)} snapshot restore ${GIVEN} --data-dir "$part/data"`;
        return [`${tool}${source.skipsHashCheck ? ' --skip-hash-check' : ''}`];
      }
      const {repair, commit} = source;
      return [
        'is_examined',
        'copy_to "$part/data"',
        ...(repair === undefined ? [] : this.repairCommands(repair, '$part/data', '$part/old')),
        ...(commit === undefined ? [] : [[`commit_wal ${commit.segment} ${commit.offset}`, commit.hex]]),
      ];
    };
    const commands = [
      ...checks,
      `part=$(mktemp -d "${folder}-XXXX")`,
      ...filling(),
      [`run_alone --force-new-cluster=${source.kind === 'force'}`, ...afterStart].join(' '),
    ];
    return {byHand, from: this.closed(), commands};
  }

  private runAlone({source, cleaning}: Of<'run-alone'>): PrintedStep {
    const machines = [must(aloneOn(this.plan), 'the temporary member has a machine')];
    const work = this.aloneWork(source, '$PWD/etcd-alone', [...cleaningFunctions(cleaning), 'save']);
    const title = 'Run a temporary member on a copy, and save its data';
    return {title, blocks: [{machines, ...work, commands: [`saved=$PWD/${this.savedFile()}`, ...work.commands]}]};
  }

  private savedFile(): string {
    return `recovered-${this.plan.id}.db`;
  }

  /** The flag is never in a configuration, where it would act again at each start. */
  private forceInPlace(source: Forced): PrintedStep[] {
    const machines = [this.machine(source.member)];
    const work = this.aloneWork(source, '$work/part', []);
    const keep = 'once prepared move_file "$part/data" "$work/new"';
    return [
      {
        title: `Force a copy of ${source.member} to be a cluster of one`,
        blocks: [{machines, ...work, commands: [...work.commands, keep]}],
      },
      {
        title: 'Put that copy in place, and keep the old files',
        blocks: [{machines, commands: ['swap_in'], leaves: WITH_NEW_DATA}],
      },
    ];
  }

  /** A step of its own, because the file can be in a directory that the restore moves. */
  private distribute({file}: Of<'restore'>, machines: readonly Machine[]): PrintedStep[] {
    if (file === undefined) return [];
    return [{title: 'Bring the data to each machine', blocks: [{machines, ...this.given(file.path, true)}]}];
  }

  private restore({file, token, bump}: Of<'restore'>, machines: readonly Machine[]): PrintedStep {
    const name = file === undefined ? this.savedFile() : GIVEN;
    const initialCluster = word(clusterText(machines));
    const skipsHashCheck = file?.skipsHashCheck === true;
    const commands = [
      ...this.given(file?.path, true).commands,
      restoreCommand({file: word(name), initialCluster, token, bump, skipsHashCheck}),
    ];
    const from = file === undefined ? aloneOn(this.plan) : undefined;
    return stepOn(`Restore ${namesOf(machines)}, and keep the old files`, machines, (machine) => ({
      byHand:
        from === undefined || from === machine
          ? []
          : [`copy ${name} from the shell of ${from.name} to the folder of this shell`],
      from: this.closed(),
      commands,
      leaves: WITH_NEW_DATA,
    }));
  }
}
