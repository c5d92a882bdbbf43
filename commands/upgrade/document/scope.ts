// commands/upgrade/document/scope.ts: the limits of an answer: what was tried, what was assumed, and what was not tried.
import {printable} from '../../../base/printable.ts';
import {dataDirInside} from '../../../deployment/config/data-place.ts';
import {preventsRuns} from '../../../deployment/config/own-release.ts';
import {isOnlySnapshot} from '../../../deployment/data/cluster-facts.ts';
import {isGivenToBinaries} from '../../../deployment/on-binaries/member-settings.ts';
import {COPY_BEFORE_RESTORE} from '../../../deployment/plan/recover-first.ts';
import {uncheckedFlags} from '../../../deployment/steps/flags.ts';
import {stagesFrom} from '../../../deployment/steps/route.ts';
import type {Allowed} from '../../../deployment/steps/setting.ts';
import {valuesIn} from '../../../deployment/steps/setting.ts';
import {type LeftOutName, leftOutLines} from '../../../history/left-out.ts';
import {counted, listed} from '../../../reports/format.ts';
import {shellWord} from '../../../reports/reproduce.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import type {UpgradeAnswer} from '../answer.ts';
import {chosenIn} from '../words.ts';
import type {AnswerSection, Block, Circumstances} from './document.ts';
import {paragraph} from './document.ts';

export function scopeSection(
  answer: UpgradeAnswer,
  {isReleaseAssumed, isPastGiven = false, hasPlan = false, notes = []}: Circumstances,
): AnswerSection {
  const {upgrade} = answer;
  if (answer.runCount === 0 && (answer.states?.length ?? 0) > 0) {
    const untried =
      answer.halfWay === undefined
        ? 'No route was simulated. Ask again when that has ended.'
        : 'The way back was not simulated.';
    return {name: 'scope', blocks: [...notes, untried].map((text) => paragraph(text))};
  }
  if (answer.runCount === 0 && answer.restartProblems?.some(preventsRuns) === true)
    return {
      name: 'scope',
      blocks: [...notes, 'No route was simulated. Ask again after that repair.'].map((text) => paragraph(text)),
    };
  const hasData = upgrade.data !== undefined;
  // A snapshot has no log, so clusters without the user's data stand for it, too.
  const isSnapshot = hasData && upgrade.by !== 'restoring' && answer.facts?.cannotShow.includes('log') === true;
  const assumed = [
    ...(hasData && !isSnapshot ? [] : [originText(answer, isPastGiven)]),
    ...(isReleaseAssumed === true ? [`your members run ${upgrade.now}. If they do not, add --from.`] : []),
  ];
  const blocks = [
    ...(isSnapshot ? triedWithSnapshot(answer) : hasData ? triedWithData(answer) : tried(answer)),
    ...assumed.map((text) => paragraph(text, 'Assumed')),
    ...notes.map((text) => paragraph(text)),
    ...unknownBlocks(answer),
    ...tlsBlocks(answer),
    paragraph(`${listed(notTried(answer))}.`, 'Not tried'),
    ...leftOutLines(answer.leftOut?.filter(({name}) => UNTRIED[name] === undefined)).map((line) =>
      paragraph(`${line.charAt(0).toUpperCase()}${line.slice(1)}.`),
    ),
    ...flagNotes(answer),
    ...nextStep(answer, hasPlan),
  ];
  return {name: 'scope', blocks};
}

function originText({upgrade: {route, earlier = []}, recommended}: UpgradeAnswer, isPastGiven: boolean): string {
  const created = `the cluster was created on ${route[0]?.release}`;
  if (isPastGiven && earlier.length === 0) return `${created}, as --was says.`;
  // The search in earlier releases begins only when there is a route.
  if (earlier.length === 0 || recommended === undefined)
    return `${created}. Was it older? Add --was with its earlier releases.`;
  return `${created} or on ${earlier[0]}; both were tried. If you know its earlier releases, add --was with them, or --was none.`;
}

function tried({settings, runCount, allowed, facts, upgrade}: UpgradeAnswer): Block[] {
  const limits = limitsOf(allowed);
  return [
    paragraph(
      `${counted(runCount, 'simulated upgrade')}. ${settings.ok} of ${settings.run} combinations pass. They vary the cluster's size, history and clients, ` +
        'the order of the members, and crashes and membership changes on the way.',
      'Tried',
    ),
    ...(limits.length === 0
      ? []
      : [
          paragraph(
            `${limits.join(' ')}.`,
            facts?.members === undefined && upgrade.size?.source !== 'config'
              ? 'Only what you chose was tried'
              : 'Only what fits your cluster was tried',
          ),
        ]),
  ];
}

/** The user's own data: its past is known, and everything happened to copies. */
function triedWithData({runCount, allowed, facts, upgrade}: UpgradeAnswer): Block[] {
  if (upgrade.by === 'restoring') {
    const then = valuesIn(allowed, 'first').length > 1 ? 'writes, restarts and a new member' : 'a write';
    const text = `${counted(runCount, 'simulated restore')} of your snapshot on ${counted(upgrade.data?.length ?? 0, 'member')}, followed by ${then}.`;
    return [
      paragraph(`${text} The file was only read.`, 'Tried'),
      paragraph(`all writes after the snapshot, and all keys of the v2 API. ${COPY_BEFORE_RESTORE}`, 'A restore loses'),
    ];
  }
  if (isOnlySnapshot(facts))
    return [
      paragraph(
        `${counted(runCount, 'simulated upgrade')} of the cluster that the snapshot came from: members on its database, and clusters with the logs that it can have. The file was only read.`,
        'Tried',
      ),
    ];
  const how =
    valuesIn(allowed, 'first').length > 1
      ? 'exactly as they are, and after more writes; in both orders, with and without a crash'
      : 'exactly as they are, and after more writes; the leader last, and no restart or new member at the end (they are large)';
  const text = `${counted(runCount, 'simulated upgrade')} of copies of your data directories, ${how}. The directories were only read, not changed.`;
  return [paragraph(text, 'Tried')];
}

function triedWithSnapshot({runCount}: UpgradeAnswer): Block[] {
  const text = `${counted(runCount, 'simulated upgrade')}: of members on copies of your database, with logs that etcdsim made, and of clusters that fit what was read.`;
  return [paragraph(text, 'Tried')];
}

/** The verdict names the releases that no binary has run. */
const unknownBlocks = ({unknownReleases = []}: UpgradeAnswer): Block[] =>
  unknownReleases
    .filter(({isTried}) => isTried)
    .map(({release, simulatedAs}) =>
      paragraph(
        `This etcdsim does not know ${release}. Your binary ran as it is, but the simulated upgrades and the lists of changes and bugs are those of ${simulatedAs}.`,
      ),
    );

function tlsBlocks({tls}: UpgradeAnswer): Block[] {
  const {examined = [], unexamined = [], notes = []} = tls ?? {};
  const where = 'Put copies of the public certificates next to the file of --config';
  return [
    ...(examined.length === 0
      ? []
      : [paragraph(printable([`${listed(examined)}.`, ...notes].join(' ')), 'Certificates that were read')]),
    ...(unexamined.length === 0 ? [] : [paragraph(printable(`${listed(unexamined)}. ${where}.`), 'Not examined')]),
  ];
}

/** Checks that most upgrades omit, in an operator's words. */
const UNTRIED: Readonly<Partial<Record<LeftOutName, string>>> = {
  history: 'whether reads of your data are linearizable',
  'space-of-old-data': 'the quota of a restored cluster',
  'users-of-old-data': 'the permissions of a restored cluster',
  watches: 'watches',
  leases: 'leases',
};

function notTried({upgrade: {data, flags}, leftOut = [], binaries, configs = []}: UpgradeAnswer): string[] {
  return [
    ...leftOut.flatMap(({name}) => UNTRIED[name] ?? []),
    ...(binaries?.hasTls === true ? [] : ['connections with TLS']),
    data === undefined ? 'databases above 100 MB' : 'your own clients',
    Object.keys(flags).length + configs.length === 0
      ? 'your flags (add --config or --flags: a release can reject them)'
      : 'flags that you did not give',
  ];
}

function nextStep(answer: UpgradeAnswer, hasPlan: boolean): Block[] {
  const {
    safety,
    upgrade: {data, by},
  } = answer;
  if (safety === 'no-problem-found' && (hasPlan || by === 'restoring')) return [];
  if (safety === 'no-problem-found')
    return [
      paragraph(
        'etcdctl snapshot save backup.db. Then move one member at a time; --steps has the steps.',
        'Before you start',
      ),
    ];
  return data === undefined ? questionWithData(answer) : [];
}

/** The same route and files. A path in a container is none on this machine, so it only says what to copy. */
function questionWithData({upgrade: {route, now, by}, configs = []}: UpgradeAnswer): Block[] {
  const [from = '', ...next] = stagesFrom(route, now).map(({release}) => release);
  const [config] = configs;
  const inside = config?.dataDir === undefined ? config && dataDirInside(config, from) : undefined;
  const given = configs.flatMap(({files}) => files).filter(({path, isNamed}) => isNamed !== true && path !== '--flags');
  const paths = new Set(given.map(({path}) => path));
  const words = [
    ...['--from', from],
    ...(next.length > 1 ? ['--via', next.slice(0, -1).join()] : []),
    ...['--to', config?.choices.targetImage ?? next.at(-1) ?? from],
    ...(by === 'in-place' ? [] : ['--by', by]),
    ...[...paths].flatMap((path) => ['--config', path]),
    ...['--data-dir', 'COPY'],
  ];
  const command = `etcdsim upgrade ${words.map((word) => shellWord(word, false)).join(' ')}`;
  const source =
    inside === undefined
      ? `${config?.dataDir ?? 'the data directory'} of a stopped member`
      : `${inside} of a member's container`;
  return [paragraph(printable(command), 'Your own data'), paragraph(printable(`COPY is a copy of ${source}.`))];
}

/** What the user has excluded from the search, as options. */
function limitsOf(allowed: Allowed): string[] {
  const options = {members: '--members', past: '--cluster-history', use: '--use'} as const;
  return chosenIn(allowed).map((name) => `${options[name]} ${valuesIn(allowed, name).join(',')}`);
}

/** What the simulation does not do with the user's flags. */
function flagNotes({upgrade: {route, now, flags}, binaries}: UpgradeAnswer): Block[] {
  const stages = stagesFrom(route, now).map(({release}) => release);
  const names = uncheckedFlags(stages[0] ?? '', flags).filter(
    (flag) => binaries === undefined || !isGivenToBinaries(flag.slice(2)),
  );
  const leaves35 = stages.some((release, i) => minorOf(release) === '3.5' && (stages[i + 1] ?? release) > release);
  const hasV2 = names.includes('--enable-v2') && leaves35;
  return [
    ...(names.length === 0
      ? []
      : [paragraph(`${names.join(' ')}. Only whether each release has them was checked.`, 'Not simulated')]),
    ...(hasV2
      ? [
          paragraph(
            'If clients have written with the v2 API, 3.6 does not start. The plan has the command that checks it.',
          ),
        ]
      : []),
  ];
}
