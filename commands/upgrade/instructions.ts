// commands/upgrade/instructions.ts: the steps of an upgrade (steps.ts) with their commands, and the rollback of each move. It adds no step of its own.

import {must} from '../../base/assert.ts';
import {dataDirInside} from '../../deployment/config/data-place.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {changesOnRoute} from '../../deployment/config/on-route.ts';
import {byHand, prose} from '../../deployment/plan/lines.ts';
import {afterStart, linesOf} from '../../deployment/plan/manager.ts';
import {COPY_IF_BROKEN} from '../../deployment/plan/recover-first.ts';
import type {Runbook} from '../../deployment/plan/runbook.ts';
import type {Site} from '../../deployment/plan/site.ts';
import type {ClusterStep, EachMember, MemberStep, Move, Precaution, Section} from '../../deployment/steps/steps.ts';
import type {PlanLine} from '../../reports/upgrade/upgrade-page.ts';
import {isSince, minorOf, versionOf} from '../../server-core/release/release.ts';
import {clusterCommands, comparison, listCheck, releaseCheck, restartCheck} from './plan/cluster-commands.ts';
import {END_TURN, MachineLines} from './plan/machine.ts';
import {type Draft, type HeadingItem, heading, type Item, numbered, onEach, onOne} from './plan/numbered.ts';
import {releasesBefore, withReleases} from './plan/releases.ts';
import {backupItems, restorePart, restorePlan} from './plan/restore-plan.ts';
import {canRollBack, hasPointOfNoReturn, limitLines, rollbackPart} from './plan/rollback.ts';
import {firstStep, NEW_URLS, type Needs, releaseOfTool, withSetUp} from './plan/set-up.ts';

/** The number of the first section's part, after the set-up and the checks. */
const FIRST_SECTION = 2;
const NOTE_STATE = "within 'its state' note_state";

/** The checks, one part for each section, then one for each rollback, and one for the restore. */
export function runbookFor(sections: readonly Section[], site: Site): Runbook {
  const needs = needsOf(sections, site);
  const drafts =
    site.halfWay?.way === 'back' ? [wayBack(sections, site, site.halfWay.members)] : draftsOf(sections, site);
  const parts = [firstStep(site, needs), ...drafts].map((draft, at) => numbered(draft, at + 1));
  return withSetUp(site, needs, introduction(sections, site), parts);
}

const firstMove = (sections: readonly Section[]): Move =>
  must(
    sections.find((section) => section.purpose === 'move'),
    'a change that has begun has a move',
  );

/** Half-way through a change, the files of the members that still need a turn. */
const configsToChange = ({configs, halfWay}: Site): MemberConfig[] =>
  configs.filter(({name}) => name === undefined || halfWay === undefined || halfWay.members.includes(name));

/** The release before the steps, and each that they install. */
function releasesOf(sections: readonly Section[], {halfWay}: Site): string[] {
  if (halfWay?.way === 'back') return [firstMove(sections).release, firstMove(sections).from];
  const [first] = sections;
  const now = first?.purpose === 'restore' ? first.from : (first?.release ?? '');
  return [now, ...sections.flatMap((section) => ('from' in section ? [section.release] : []))];
}

function imageChanges(sections: readonly Section[], site: Site): {readonly names: string[]; readonly notes: string[]} {
  const [config] = configsToChange(site);
  const images = config === undefined ? [] : changesOnRoute(config, releasesOf(sections, site)).map(({image}) => image);
  return {names: images.flatMap(({name}) => name ?? []), notes: [...new Set(images.flatMap(({notes}) => notes))]};
}

/** The rollback of a move that has begun. The files of `members` already have its changes. */
function wayBack(sections: readonly Section[], site: Site, members: readonly string[]): Draft {
  const move = firstMove(sections);
  const machine = new MachineLines({...site, configs: configsToChange(site)}, move.release);
  machine.prepare(move.from);
  const changes = [byHand('put back the flags that it had before, if they were changed'), ...machine.changes()];
  const isReplaced = replacesMachines(move);
  const turn = turnBack(move, changes, {site, machine, release: move.release, isReplaced});
  return rollbackPart(move, {title: 'Roll back', members, isReplaced, turn});
}

function needsOf(sections: readonly Section[], site: Site): Needs {
  const tool = sections[0]?.release ?? '';
  const precautions = sections.flatMap((section) => ('precautions' in section ? section.precautions : []));
  const checker = precautions.find((one) => one.kind === 'check-v2-store')?.tool;
  const isRestore = sections.some(({purpose}) => purpose === 'restore');
  return {
    tool,
    changesTool:
      (site.halfWay !== undefined && !sections.some(hasJob)) ||
      sections.some((section) => toolFor(section, tool) !== tool),
    etcdutl: site.halfWay?.way === 'back' ? undefined : (checker ?? (isSince(tool, '3.5.0') ? tool : undefined)),
    checksV2Store: checker !== undefined,
    movesLeader: sections.some(replacesMachines),
    // A machine that is replaced never runs them.
    images: sections.some(replacesMachines) ? [] : imageChanges(sections, site).names,
    hasNewMachines: isRestore || sections.some(replacesMachines),
    usesHttp: !isRestore,
  };
}

function draftsOf(sections: readonly Section[], site: Site): Draft[] {
  const first = sections[0]?.release ?? '';
  let tool = first;
  const machine = new MachineLines(site, first);
  const moves = sections.filter((section) => section.purpose === 'move');
  const restore = FIRST_SECTION + sections.length + moves.filter(canRollBack).length;
  const rollbacks: Draft[] = [];
  const parts = sections.map((section, at) => {
    if (section.purpose === 'restore') return {title: titleOf(section), items: restorePlan(section, site)};
    const needed = toolFor(section, tool);
    const isReplaced = replacesMachines(section);
    const rollback = FIRST_SECTION + sections.length + rollbacks.length;
    const members = site.halfWay && at <= sections.indexOf(firstMove(sections)) ? site.halfWay.members : undefined;
    const needsBackup = section.purpose === 'move' && hasPointOfNoReturn(section);
    const context = {site, machine, release: section.release, isReplaced, members, needsBackup};
    const earlier = machine.files;
    const items = [
      ...(section.purpose === 'move' ? limitLines(section, isReplaced, {rollback, restore}) : []),
      ...(needed === tool ? [] : toolItems(needed)),
      ...sectionItems(section, context),
    ];
    tool = needed;
    if (section.purpose === 'move' && canRollBack(section)) {
      const turn = turnBack(section, machine.undo(earlier, turnOf(section).some(isOfFlags)), context);
      rollbacks.push(rollbackPart(section, {title: `Only to roll back part ${FIRST_SECTION + at}`, isReplaced, turn}));
    }
    if (at === sections.length - 1) {
      const left = machine.changes();
      if (left.length > 0)
        items.push({where: 'For each member, when it is stopped the next time', due: {scope: 'later'}}, ...left);
      if (moves.length > 0) items.push(prose('You are done. The later parts of the list are only for going back.'));
    }
    return {title: titleOf(section), items: withReleases(items, section, releasesBefore(sections, at, site))};
  });
  const restores = moves.some(hasPointOfNoReturn) ? [restorePart(first, site, moves.some(replacesMachines))] : [];
  return [...parts, ...[...rollbacks, ...restores].map((draft) => ({...draft, isOptional: true}))];
}

const turnHeading = (section: Section, {members, isReplaced, release, needsBackup}: Context): HeadingItem => ({
  ...heading('For each member', members),
  due: isReplaced ? {scope: 'replacement'} : {scope: 'turn', release: versionOf(release)},
  states: [
    ...(hasJob(section) ? [['is_downgrading', minorOf(release)] as const] : []),
    ...(needsBackup === true ? [['keeps_backup'] as const] : []),
  ],
});

function sectionItems(section: Section, context: Context): Item[] {
  const items: Item[] = [];
  if (section.purpose === 'empty-v2')
    items.push(
      prose(
        `This part deletes keys that no snapshot file contains. First copy the data directory of one member while it is stopped. ${COPY_IF_BROKEN}`,
      ),
    );
  if (section.purpose === 'move') items.push(...section.precautions.flatMap((one) => precautionItems(one, context)));
  for (const [at, step] of section.steps.entries()) {
    if (step.kind === 'each-member') {
      items.push(turnHeading(section, context), ...turnItems(step, context));
      if (context.isReplaced) items.push(heading("On each member's machine, after the last one"), NEW_URLS);
    } else {
      const before = section.steps[at - 1];
      if (before === undefined) items.push(onOne());
      if (before?.kind === 'each-member') items.push(onOne('After the last member'));
      items.push(...(step.kind === 'check-members' ? [listCheck(section.purpose !== 'move')] : clusterCommands(step)));
    }
  }
  if (section.purpose === 'before')
    items.push(...comparison(section.release), ...section.precautions.flatMap((one) => precautionItems(one, context)));
  if (section.purpose === 'snapshots')
    items.push(
      prose(
        'Continue soon: until their next start, the members keep this flag and take many snapshots. Remove it after a rollback, too.',
      ),
    );
  return items;
}

const hasJob = ({steps}: Section): boolean => steps.some(({kind}) => kind === 'downgrade');

/** The etcdctl of the first release stays as long as it has the commands: from 3.6 on it lacks the v2 API, and before it lacks `downgrade`. */
function toolFor(section: Section, tool: string): string {
  const running = section.purpose === 'move' ? section.from : section.release;
  if (hasJob(section) && !isSince(tool, '3.6.0')) return running;
  return section.purpose === 'empty-v2' && isSince(tool, '3.6.0') ? running : tool;
}

function introduction(sections: readonly Section[], site: Site): string[] {
  const {manager, members, configs, states = [], restartProblems = []} = site;
  const names = members.map(({name, clientUrl}) => (clientUrl === undefined ? name : `${name} (${clientUrl})`));
  const [now = '', ...releases] = releasesOf(sections, site);
  const [first] = sections;
  const [config] = configs;
  const images = imageChanges(sections, site);
  const inside =
    site.dataDir === undefined && config?.dataDir === undefined ? config && dataDirInside(config, now) : undefined;
  return [
    ...(site.routeNote === undefined ? [] : [site.routeNote]),
    ...(names.length === 0 ? [] : [`Members: ${names.join(', ')}.`]),
    ...restartProblems.map(({advice}) => `${advice}.`),
    ...images.notes,
    ...states.map(({what, advice}) => `First: ${what}. ${advice}.`),
    ...(first?.purpose === 'restore' ? [] : [COPY_IF_BROKEN]),
    ...(config === undefined || configs.length >= Math.max(2, members.length) || members.length === 1
      ? []
      : [`Paths and diffs are those of ${config.path}. Adapt them where other members differ.`]),
    ...linesOf(manager).introduction(images.names, releases),
    ...(inside === undefined
      ? []
      : [`The member's container has its data in ${inside}. dir= is the path of that folder where the steps run.`]),
  ];
}

const replacesMachines = ({steps}: Section): boolean =>
  steps.some((step) => step.kind === 'each-member' && step.steps.some(({kind}) => kind === 'add-member'));

const toolItems = (tool: string): Item[] => [
  prose(`Put etcdctl ${tool} from etcd's release archives on the PATH of each machine.`),
  onEach(),
  releaseOfTool('etcdctl', tool),
];

export function titleOf(section: Section): string {
  const {release} = section;
  switch (section.purpose) {
    case 'before':
      return 'Before you start: every member is healthy, no alarm is set, and you have a backup';
    case 'move': {
      const isRolling = section.steps.some((step) => step.kind === 'each-member' && step.order === 'leader-last');
      return `${section.from} -> ${release}, ${isRolling ? 'one member after the other, the leader last' : 'all members at once'}`;
    }
    case 'restore':
      return `Restore the snapshot on ${release}, all members at once`;
    case 'restart':
      return `On ${release}: restart every member once more`;
    case 'empty-v2':
      return `On ${release}: no key of the v2 API is left`;
    case 'snapshots':
      return `On ${release}: every member takes a snapshot`;
    case 'peer-urls':
      return `On ${release}: write the addresses of all members again`;
  }
}

interface Context {
  readonly site: Site;
  readonly machine: MachineLines;
  /** What a member runs after its turn. */
  readonly release: string;
  /** The turn brings a new member in its place. */
  readonly isReplaced: boolean;
  /** Those that still need their turn, if the others have had it before this plan. */
  readonly members?: readonly string[] | undefined;
  /** The last turn passes a point of no return. */
  readonly needsBackup?: boolean;
}

/** The comparison of a member's state only reads, so it is no step of the simulation. */
function turnItems({steps, order}: EachMember, context: Context): Item[] {
  const restarts = steps.some(({kind}) => kind === 'stop' || kind === 'restart');
  // A leader that is replaced hands over to its successor, which costs no election.
  const inOrder: Item[] = order === 'leader-last' ? [{from: ['is_in_order', versionOf(context.release)]}] : [];
  return [...(restarts ? [...inOrder, NOTE_STATE] : []), ...steps.flatMap((step) => memberItems(step, context))];
}

const endOfTurn = (release: string, {manager}: Site): Item[] => [
  ...afterStart(manager),
  END_TURN,
  {leaves: ['runs_release', versionOf(release)]},
];

function memberItems(step: MemberStep | ClusterStep, context: Context): Item[] {
  const {site, machine, release, isReplaced, needsBackup} = context;
  const backup = needsBackup === true ? [`secure_backup ${minorOf(release)}`] : [];
  switch (step.kind) {
    case 'stop':
    case 'start':
    case 'restart':
      return machine[step.kind](['may_restart', ...backup]);
    case 'replace-binary':
      return machine.replaceBinary(step.release);
    case 'change-flags':
    case 'add-flag':
    case 'remove-flag':
      return machine.changeFlags(step);
    case 'add-member':
      machine.prepare(step.release);
      return [
        byHand(`prepare a new machine with etcd ${step.release} and an empty data directory`),
        byHand('put the URL of the new member into all=, in place of that of the old one'),
        {
          variables: {
            new_name: '<NEW-NAME>',
            new_peer: '<NEW-PEER-URL>',
            new_client: '<NEW-CLIENT-URL>',
            all: '<CLIENT-URLS>',
          },
        },
        NOTE_STATE,
        // etcd rejects a change of members until all have been connected for five seconds.
        "within 'the cluster to add the new member' add_new",
        'show_cluster',
      ];
    case 'start-new-member':
      return [
        ...machine.changes(),
        byHand('start etcd there with --initial-cluster-state=existing and the printed --initial-cluster'),
      ];
    case 'check-endpoints': {
      const [prefix, kind] = isReplaced ? ['on_new ', 'new'] : ['', 'same'];
      // A new member answers before it has caught up.
      const state = `within 'its state' ${prefix}unharmed ${kind}`;
      return [
        isReplaced ? releaseCheck(release, prefix) : restartCheck(release),
        `within 'the member to be healthy' ${prefix}healthy`,
        state,
        ...(isReplaced ? [] : endOfTurn(release, site)),
        ...clusterCommands(step),
      ];
    }
    case 'check-members':
      return [listCheck(false), ...(isReplaced ? [byHand('keep etcd on the old machine from starting again')] : [])];
    case 'move-leader':
      return ["within 'another leader' on_new move_leader"];
    case 'remove-member':
      return [...backup, "within 'the removal' on_new remove_old", ...machine.stopForGood()];
    case 'update-peer-url':
      return ["within 'the update' rewrite_peer_url"];
    default:
      return clusterCommands(step);
  }
}

function precautionItems(precaution: Precaution, {site, members}: Context): Item[] {
  switch (precaution.kind) {
    case 'backup':
      return backupItems(precaution.release, site);
    case 'check-v2-store':
      return [
        prose(
          `Not simulated, because it only reads: 3.6 rejects data of the v2 API. Use the etcdutl of ${precaution.tool}; older ones cannot do it.`,
        ),
        onEach(members),
        `etcdutl check v2store --data-dir "$dir"${site.wal === undefined ? '' : ' --wal-dir "$wal"'}`,
      ];
  }
}

const turnOf = ({steps}: Move): EachMember['steps'] =>
  steps.flatMap((step) => (step.kind === 'each-member' ? step.steps : []));
const isOfFlags = ({kind}: MemberStep | ClusterStep): boolean => kind === 'add-flag' || kind === 'change-flags';

/** Brings one member back. `changes`: those of its files. */
function turnBack(move: Move, changes: readonly PlanLine[], context: Context): Item[] {
  const {from} = move;
  const {site, machine, isReplaced} = context;
  // It waits for this member alone, because others can be down until their turn.
  const checks = [restartCheck(from), "within 'the member to be healthy' healthy"];
  if (!isReplaced) return [...machine.returnTo(from, changes), ...checks, ...endOfTurn(from, site)];
  // A removed member never starts again on its data, so the same steps bring another machine.
  const back = {...context, release: from, needsBackup: false, machine: new MachineLines(site, from)};
  return turnOf(move).flatMap((step) => {
    if (step.kind === 'add-member') return [...memberItems({...step, release: from}, back), ...changes];
    return isOfFlags(step) ? [] : memberItems(step, back);
  });
}
