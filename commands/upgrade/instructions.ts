// commands/upgrade/instructions.ts: the steps of an upgrade (steps.ts) with the commands to copy, and the way back from each move. It adds no step of its own.
//
// People and programs follow the text literally:
// - Lines with four spaces in front are for bash, in one shell on each member's machine that stays open. They belong to the line of prose above them.
// - Below a line that begins with "For each member" or "On each member's machine", they run on one machine after the other. All others run once, on any.
// - A line that begins with `#` is done by hand. `#   ` begins a line of the diff for the user's file: `@@ PATHS`, then lines with `-` and `+`.
// - A check waits with `until`, or its comment says what to look for.
// - Placeholders stand only for what no input shows: <CLIENT-URL>, <DATA-DIR>, <WAL-DIR> (of the member on this machine); <CA-FILE>, <CERT-FILE>, <KEY-FILE>
//   (for etcdctl); <NEW-NAME>, <NEW-PEER-URL>, <NEW-CLIENT-URL> (of a new machine); <ID>, <PEER-URL> (before 3.0); <SERVICE>, <CONTAINER>, <NAMESPACE>,
//   <NUMBER>, <UNIT> (of the member, for its manager).
import type {PlanLine, PlanPart} from '../../reports/upgrade-page.ts';
import {typedLine} from '../../reports/upgrade-page.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {changesOnRoute} from './config/on-route.ts';
import {clusterLines, ON_ALL, OWN_ID, shellLines} from './plan/client.ts';
import {byHand, prose, shell, until, wordOr} from './plan/lines.ts';
import {MachineLines} from './plan/machine.ts';
import {linesOf} from './plan/manager.ts';
import type {Site} from './plan/site.ts';
import {UNKNOWN_SITE} from './plan/site.ts';
import type {ClusterStep, EachMember, MemberStep, Move, Precaution, Section, WayBack} from './steps.ts';
import {apiOf} from './steps.ts';

/** The plan as text. */
export const planLines = (sections: readonly Section[], site: Site = UNKNOWN_SITE): string[] =>
  planParts(sections, site).flatMap(({title, lines}, i) => [
    ...(i === 0 ? [] : ['']),
    `${i}. ${title}`,
    ...lines.map((line) => `${line.kind === 'prose' ? '   ' : '    '}${typedLine(line)}`),
  ]);

/** One part for each section. */
export function planParts(sections: readonly Section[], site: Site): PlanPart[] {
  let tool = sections[0]?.release ?? '';
  const machine = new MachineLines(site, tool);
  return sections.map((section, i) => {
    const needed = toolFor(section, tool);
    const lines = [
      ...(i === 0 ? introduction(sections, site) : []),
      ...(i === 0 || needed !== tool ? toolLines(needed, sections, site) : []),
    ];
    tool = needed;
    const context = {site, machine, tool, release: section.release};
    if (section.purpose === 'move') lines.push(...section.precautions.flatMap((one) => precautionLines(one, site)));
    for (const [at, step] of section.steps.entries()) {
      if (step.kind === 'each-member') lines.push(...turnLines(step, context));
      else {
        const before = section.steps[at - 1];
        if (before === undefined) lines.push(prose('On one machine:'));
        if (before?.kind === 'each-member') lines.push(prose('After the last member:'));
        lines.push(...clusterLines(step, site, undefined));
      }
    }
    if (section.purpose === 'before') lines.push(...section.precautions.flatMap((one) => precautionLines(one, site)));
    if (section.purpose === 'snapshots')
      lines.push(
        prose(
          'Continue soon: until their next start, the members keep this flag and take many snapshots. Remove it on a way back, too.',
        ),
      );
    if (i === sections.length - 1) {
      const left = machine.changes();
      if (left.length > 0) lines.push(prose('For each member, when it is stopped the next time:'), ...left);
    }
    if (section.purpose === 'move')
      lines.push(...section.waysBack.flatMap((way) => wayBackText(way, section, site)).map(prose));
    return {title: titleOf(section), lines};
  });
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
  const releases = sections.flatMap((section) => (section.purpose === 'move' ? [section.release] : []));
  const [config] = configs;
  const changes = config === undefined ? [] : changesOnRoute(config, [sections[0]?.release ?? '', ...releases]);
  // An image whose new tag is not known stays as it is.
  const images = changes.flatMap(({config: {image}, to}) => (image?.name.includes(to) === true ? image.name : []));
  return [
    ...(names.length === 0 ? [] : [`Members: ${names.join(', ')}.`]),
    ...restartProblems.map(({advice}) => `${advice}.`),
    ...states.map(({what, advice}) => `First: ${what}. ${advice}.`),
    'Do the lines with # by hand, and fill in what is in angle brackets. A line with "until" waits, and prints errors in the meantime.',
    'If it does not end within five minutes, press Ctrl-C, leave the other members alone, and read the log of this one.',
    ...(config === undefined || configs.length >= Math.max(2, members.length) || members.length === 1
      ? []
      : [`Paths and diffs are those of ${config.path}. Adapt them where other members differ.`]),
    ...linesOf(manager).introduction(images, releases),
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

const turnLines = ({steps}: EachMember, context: Context): PlanLine[] => [
  prose('For each member:'),
  ...steps.flatMap((step) => memberLines(step, context)),
];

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
    case 'move-leader':
      return [
        shell(
          `if ETCDCTL_ENDPOINTS=$old_url etcdctl endpoint status -w fields | grep -qx "\\"Leader\\" : $(printf %u "0x$old")"; then ${ON_ALL} move-leader "${OWN_ID}"; fi`,
        ),
      ];
    case 'remove-member':
      return [shell(until('etcdctl member remove "$old"')), byHand('keep etcd on the old machine from starting again')];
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

function precautionLines(precaution: Precaution, {dataDir, wal}: Site): PlanLine[] {
  const dir = wordOr(dataDir, 'DATA-DIR');
  const dirs = `--data-dir ${dir}${wal === undefined ? '' : ` --wal-dir ${wordOr(wal.dir, 'WAL-DIR')}`}`;
  switch (precaution.kind) {
    case 'backup': {
      const {release} = precaution;
      const commands = {
        v0: [`cp -a ${dir} backup`],
        v2: [`etcdctl backup ${dirs} --backup-dir backup`],
        v3: [
          'etcdctl snapshot save backup.db',
          `${isSince(release, '3.5.0') ? 'etcdutl' : 'etcdctl'} snapshot status backup.db -w table`,
        ],
      }[apiOf(release)];
      return [
        prose('Not simulated, because it only reads: the backup. Keep a copy on another machine.'),
        ...commands.map(shell),
      ];
    }
    case 'check-v2-store':
      return [
        prose(
          `Not simulated, because it only reads: 3.6 rejects data of the v2 API. Use the etcdutl of ${precaution.tool}; older ones cannot do it.`,
        ),
        prose("On each member's machine:"),
        shell(`etcdutl check v2store ${dirs}   # continue only if it finds no custom content`),
      ];
  }
}

function wayBackText(way: WayBack, move: Move, {manager, configs, members}: Site): string[] {
  const {from, release: to, changesFlags, waysBack} = move;
  const turns = move.steps.flatMap((step) => (step.kind === 'each-member' ? step.steps : []));
  const isReplaced = replacesMachines(move);
  const addsFlag = turns.some(({kind}) => kind === 'add-flag');
  const inPlace = linesOf(manager).wayBack(from, changesFlags || configs.length > 0 || addsFlag);
  // A removed member never starts again on its data.
  const back = isReplaced ? `replace each new member in the same way by one with etcd ${from}` : inPlace;
  const last = isReplaced ? `the last member of ${from} is removed` : `the last member runs ${to}`;
  // The first member is the last one.
  const isAlone = members.length === 1 && !isReplaced;
  const noReturn =
    waysBack.length === 1 || isAlone
      ? `Point of no return: the first start of ${to}.`
      : `Point of no return: when ${last}, the cluster version becomes ${minorOf(to)}, and ${from} no longer starts.`;
  switch (way.kind) {
    case 'old-binary':
      if (isAlone && way.until === 'last-member') return [];
      return [`Way back, ${way.until === 'any-time' ? 'at any time' : `until ${last}`}: ${back}.`];
    case 'cancel-downgrade':
      return [`Way back, until ${last}: etcdctl downgrade cancel, then ${back}.`];
    case 'upgrade-again':
      return ['Afterwards it is an ordinary upgrade.'];
    case 'downgrade-job':
      return [noReturn, `Afterwards: a downgrade, see etcdsim upgrade --from ${to} --to ${from} --plan`];
    case 'restore-backup': {
      const or = way.or === undefined ? '' : `, or use ${way.or} or a newer 3.4 with --next-cluster-version-compatible`;
      return [noReturn, `Afterwards: restore the backup, which loses all later writes${or}.`];
    }
  }
}
