// commands/upgrade/instructions.ts: the steps of an upgrade (steps.ts) with the commands to copy, and the rollback of each move. It adds no step of its own.
//
// People and programs follow the text literally:
// - Lines with four spaces in front are for bash, in one shell on each member's machine that stays open. They belong to the line of prose above them.
// - Below a line that begins with "For each member" or "On each member's machine", they run on one machine after the other. All others run once, on any.
// - A line that begins with `#` is done by hand. `#   ` begins a line of the diff for the user's file: `@@ PATHS`, then lines with `-` and `+`.
// - Parts whose title begins with "Only to" come last, and undo the others.
// - A check waits with `until`, or its comment says what to look for.
// - Placeholders stand only for what no input shows: <NAME>, <CLIENT-URL>, <DATA-DIR>, <WAL-DIR> (of the member on this machine); <CA-FILE>, <CERT-FILE>, <KEY-FILE>
//   (for etcdctl); <NEW-NAME>, <NEW-PEER-URL>, <NEW-CLIENT-URL> (of a new machine); <ID>, <PEER-URL> (before 3.0); <SERVICE>, <CONTAINER>, <NAMESPACE>,
//   <NUMBER>, <UNIT> (of the member, for its manager).

import {dataDirInside} from '../../deployment/config/data-place.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {changesOnRoute} from '../../deployment/config/on-route.ts';
import {backupLines, dirOptions, restorePart} from '../../deployment/plan/backup.ts';
import {
  clusterLines,
  listCheck,
  NOTE_STATE,
  OWN_ID,
  ownHealthLines,
  shellLines,
  stateCheck,
} from '../../deployment/plan/client.ts';
import {byHand, prose, shell, until} from '../../deployment/plan/lines.ts';
import {linesOf} from '../../deployment/plan/manager.ts';
import {COPY_IF_BROKEN} from '../../deployment/plan/recover-first.ts';
import type {Site} from '../../deployment/plan/site.ts';
import {UNKNOWN_SITE} from '../../deployment/plan/site.ts';
import type {ClusterStep, EachMember, MemberStep, Move, Precaution, Section} from '../../deployment/steps/steps.ts';
import {apiOf} from '../../deployment/steps/steps.ts';
import type {PlanLine, PlanPart} from '../../reports/upgrade/upgrade-page.ts';
import {partsText} from '../../reports/upgrade/upgrade-page.ts';
import {isSince} from '../../server-core/release/release.ts';
import {MachineLines} from './plan/machine.ts';
import {restorePlan} from './plan/restore-plan.ts';
import {canRollBack, hasPointOfNoReturn, limitLines, rollbackPart} from './plan/rollback.ts';

/** The plan as text. */
export const planLines = (sections: readonly Section[], site: Site = UNKNOWN_SITE): string[] =>
  partsText(planParts(sections, site));

/** One part for each section, then one for each rollback, and one for the restore. */
export function planParts(sections: readonly Section[], site: Site): PlanPart[] {
  const first = sections[0]?.release ?? '';
  let tool = first;
  const machine = new MachineLines(site, first);
  const moves = sections.filter((section) => section.purpose === 'move');
  const restore = sections.length + moves.filter(canRollBack).length;
  const rollbacks: PlanPart[] = [];
  const parts = sections.map((section, number) => {
    if (section.purpose === 'restore')
      return {title: titleOf(section), lines: [...introduction(sections, site), ...restorePlan(section, site)]};
    const needed = toolFor(section, tool);
    const isReplaced = replacesMachines(section);
    const rollback = sections.length + rollbacks.length;
    const context = {site, machine, tool: needed, release: section.release};
    const earlier = machine.files;
    const lines = [
      ...(number === 0 ? introduction(sections, site) : []),
      ...(section.purpose === 'move' ? limitLines(section, isReplaced, {rollback, restore}) : []),
      ...(number === 0 || needed !== tool ? toolLines(needed, sections, site) : []),
      ...sectionLines(section, context),
    ];
    tool = needed;
    if (section.purpose === 'move' && canRollBack(section))
      rollbacks.push(rollbackPart(section, {number, isReplaced, turn: turnBack(section, earlier, context)}, site));
    if (number === sections.length - 1) {
      const left = machine.changes();
      if (left.length > 0) lines.push(prose('For each member, when it is stopped the next time:'), ...left);
      if (moves.length > 0) lines.push(prose('You are done. What follows is only for going back.'));
    }
    return {title: titleOf(section), lines};
  });
  const restores = moves.some(hasPointOfNoReturn) ? [restorePart(first, site, moves.some(replacesMachines))] : [];
  return [...parts, ...rollbacks, ...restores];
}

function sectionLines(section: Section, context: Context): PlanLine[] {
  const {site} = context;
  const lines: PlanLine[] = [];
  if (section.purpose === 'empty-v2')
    lines.push(
      prose(
        `This part deletes keys that no snapshot file contains. First copy the data directory of one member while it is stopped. ${COPY_IF_BROKEN}`,
      ),
    );
  if (section.purpose === 'move') lines.push(...section.precautions.flatMap((one) => precautionLines(one, site)));
  for (const [at, step] of section.steps.entries()) {
    if (step.kind === 'each-member') lines.push(...turnLines(step, context));
    else {
      const before = section.steps[at - 1];
      if (before === undefined) lines.push(prose('On one machine:'));
      if (before?.kind === 'each-member') lines.push(prose('After the last member:'));
      if (step.kind === 'check-members') lines.push(listCheck(step.api, section.purpose !== 'move'));
      else lines.push(...clusterLines(step, site, undefined));
    }
  }
  if (section.purpose === 'before') lines.push(...section.precautions.flatMap((one) => precautionLines(one, site)));
  if (section.purpose === 'snapshots')
    lines.push(
      prose(
        'Continue soon: until their next start, the members keep this flag and take many snapshots. Remove it after a rollback, too.',
      ),
    );
  return lines;
}

/** The etcdctl of the first release stays as long as it has the commands: from 3.6 on it lacks the v2 API, and before it lacks `downgrade`. */
function toolFor(section: Section, tool: string): string {
  const running = section.purpose === 'move' ? section.from : section.release;
  const hasJob = section.steps.some(({kind}) => kind === 'downgrade');
  if (hasJob && !isSince(tool, '3.6.0')) return running;
  if (section.purpose === 'empty-v2' && isSince(tool, '3.6.0')) return running;
  if (apiOf(tool) === 'v0') return section.release;
  return apiOf(tool) === apiOf(running) ? tool : running;
}

function introduction(sections: readonly Section[], site: Site): PlanLine[] {
  const {manager, members, configs, states = [], restartProblems = []} = site;
  const names = members.map(({name, clientUrl}) => (clientUrl === undefined ? name : `${name} (${clientUrl})`));
  const releases = sections.flatMap((section) => ('from' in section ? [section.release] : []));
  const [first] = sections;
  const now = first?.purpose === 'restore' ? first.from : (first?.release ?? '');
  const [config] = configs;
  const changes = config === undefined ? [] : changesOnRoute(config, [now, ...releases]);
  const images = changes.flatMap(({image}) => image.name ?? []);
  const inside =
    site.dataDir === undefined && config?.dataDir === undefined ? config && dataDirInside(config, now) : undefined;
  return [
    ...(site.routeNote === undefined ? [] : [site.routeNote]),
    ...(names.length === 0 ? [] : [`Members: ${names.join(', ')}.`]),
    ...restartProblems.map(({advice}) => `${advice}.`),
    ...new Set(changes.flatMap(({image}) => image.notes)),
    ...states.map(({what, advice}) => `First: ${what}. ${advice}.`),
    'Do the lines with # by hand, and fill in what is in angle brackets. A line with "until" waits, and prints errors in the meantime.',
    'If it does not end within five minutes, press Ctrl-C, leave the other members alone, and read the log of this one.',
    ...(first?.purpose === 'restore' || apiOf(now) !== 'v3' ? [] : [COPY_IF_BROKEN]),
    ...(config === undefined || configs.length >= Math.max(2, members.length) || members.length === 1
      ? []
      : [`Paths and diffs are those of ${config.path}. Adapt them where other members differ.`]),
    ...linesOf(manager).introduction(images, releases),
    ...(inside === undefined
      ? []
      : [`The member's container has its data in ${inside}. DATA-DIR is the path of that folder in your shell.`]),
  ].map(prose);
}

const replacesMachines = ({steps}: Section): boolean =>
  steps.some((step) => step.kind === 'each-member' && step.steps.some(({kind}) => kind === 'add-member'));

function toolLines(tool: string, sections: readonly Section[], site: Site): PlanLine[] {
  const precautions = sections.flatMap((section) => ('precautions' in section ? section.precautions : []));
  const checker = precautions.find((one) => one.kind === 'check-v2-store')?.tool;
  const etcdutl = checker ?? (isSince(tool, '3.5.0') ? tool : undefined);
  const tools = `etcdctl ${tool}${etcdutl === undefined ? '' : ` and etcdutl ${etcdutl}`}`;
  const why = site.manager.kind === 'static-pod' ? ' The tools in the pod stop with it.' : '';
  return [
    prose(`Put ${tools} from etcd's release archives on the PATH of each machine.${why}`),
    prose("On each member's machine, as root, in a bash that stays open:"),
    ...(linesOf(site.manager).setUp ?? []),
    ...shellLines(site, tool, sections.some(replacesMachines)),
  ];
}

function titleOf(section: Section): string {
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
  /** The release of etcdctl. */
  readonly tool: string;
  /** What a member runs after its turn. */
  readonly release: string;
}

/** The comparison of a member's state only reads, so it is no step of the simulation. */
function turnLines({steps}: EachMember, context: Context): PlanLine[] {
  const check = steps.find(
    (step) => step.kind === 'check-endpoints' && step.api === 'v3' && apiOf(context.tool) === 'v3',
  );
  const isNewMember = steps.some(({kind}) => kind === 'add-member');
  return [
    prose('For each member:'),
    ...(check === undefined ? [] : [NOTE_STATE]),
    ...steps.flatMap((step) => [...memberLines(step, context), ...(step === check ? [stateCheck(isNewMember)] : [])]),
  ];
}

function memberLines(step: MemberStep | ClusterStep, {site, machine, tool, release}: Context): PlanLine[] {
  const isV3 = apiOf(tool) === 'v3';
  switch (step.kind) {
    case 'stop':
    case 'start':
    case 'restart':
      return machine[step.kind]();
    case 'replace-binary':
      return machine.replaceBinary(step.release);
    case 'change-flags':
    case 'add-flag':
    case 'remove-flag':
      return machine.changeFlags(step);
    case 'add-member':
      machine.prepare(step.release);
      return [
        byHand(`prepare a new machine with etcd ${step.release}, an empty data directory, and a shell like this one`),
        shell(`old=${isV3 ? OWN_ID : '<ID>'} old_url=$ETCDCTL_ENDPOINTS`),
        // etcd rejects a change of members until all have been connected for five seconds.
        shell(until(`etcdctl member add <NEW-NAME> ${isV3 ? '--peer-urls=' : ''}<NEW-PEER-URL>`)),
      ];
    case 'start-new-member':
      return [
        ...machine.changes(),
        byHand('start etcd there with --initial-cluster-state=existing and the printed --initial-cluster'),
        shell('export ETCDCTL_ENDPOINTS=<NEW-CLIENT-URL>'),
      ];
    case 'check-members':
      return [listCheck(step.api, false)];
    case 'move-leader':
      return [
        shell(
          `if ETCDCTL_ENDPOINTS=$old_url etcdctl endpoint status -w fields | grep -qx "\\"Leader\\" : $(printf %u "0x$old")"; then new=${OWN_ID}; ETCDCTL_ENDPOINTS=$old_url etcdctl move-leader "$new"; fi`,
        ),
      ];
    case 'remove-member':
      return [
        shell(until('etcdctl member remove "$old"')),
        ...machine.stop(),
        byHand('keep etcd on the old machine from starting again'),
      ];
    case 'update-peer-url':
      return isV3
        ? [
            shell(`id=${OWN_ID}`),
            shell(
              `etcdctl member update "$id" --peer-urls="$(etcdctl member list | grep "^$id," | awk -F', ' '{print $4}')"`,
            ),
          ]
        : [shell('etcdctl member update <ID> <PEER-URL>   # the peer URL that it has now')];
    default:
      return clusterLines(step, site, release);
  }
}

function precautionLines(precaution: Precaution, site: Site): PlanLine[] {
  switch (precaution.kind) {
    case 'backup':
      return backupLines(precaution.release, site);
    case 'check-v2-store':
      return [
        prose(
          `Not simulated, because it only reads: 3.6 rejects data of the v2 API. Use the etcdutl of ${precaution.tool}; older ones cannot do it.`,
        ),
        prose("On each member's machine:"),
        shell(`etcdutl check v2store ${dirOptions(site)}   # continue only if it finds no custom content`),
      ];
  }
}

/** Brings one member back, directly after the lines of the move. `earlier`: its files before the move. */
function turnBack(move: Move, earlier: readonly MemberConfig[], context: Context): PlanLine[] {
  const {from} = move;
  const {site, machine} = context;
  const turn = move.steps.flatMap((step) => (step.kind === 'each-member' ? step.steps : []));
  const isOfFlags = ({kind}: MemberStep | ClusterStep): boolean => kind === 'add-flag' || kind === 'change-flags';
  const changes = machine.undo(earlier, turn.some(isOfFlags));
  if (!replacesMachines(move))
    return [...machine.returnTo(from, changes), ...ownHealthLines(apiOf(from, move.release), from)];
  // A removed member never starts again on its data, so the same steps bring another machine.
  const back = {...context, release: from, machine: new MachineLines(site, from)};
  return turn.flatMap((step) => {
    if (step.kind === 'add-member') return [...memberLines({...step, release: from}, back), ...changes];
    return isOfFlags(step) ? [] : memberLines(step, back);
  });
}
