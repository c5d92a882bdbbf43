// commands/upgrade/document/read.ts: what the inputs show about the cluster, and what is wrong with it before any upgrade.

import type {ClusterFacts, FactSource, Unshown} from '../../../deployment/data/cluster-facts.ts';
import {nameOf, staleLearners} from '../../../deployment/data/cluster-facts.ts';
import {stateText} from '../../../deployment/examination/states/state.ts';
import {counted, grouped, listed, sizeText} from '../../../reports/format.ts';
import {QUOTA_DEFAULT_BYTES} from '../../../server-core/server/quota.ts';
import type {UpgradeAnswer} from '../answer.ts';
import type {AnswerSection, Circumstances} from './document.ts';
import {bullets} from './document.ts';

const SOURCES: Readonly<Record<FactSource, string>> = {
  'data-dir': 'data directories',
  snapshot: 'snapshot',
  endpoints: 'running members',
  config: 'configuration',
};

/** The release and the flags are not here: the answer says what it assumes about them. */
const UNSHOWN: Readonly<Partial<Record<Unshown, string>>> = {
  log: 'the log',
  'v2-store': 'keys of the v2 API',
  'raft-members': 'which stored members raft counts',
  database: 'the member list in the database',
  'other-members': 'the files of the other members',
};

export function readSection(answer: UpgradeAnswer, {isReleaseAssumed = false}: Circumstances): AnswerSection {
  const {facts, upgrade} = answer;
  if (facts === undefined || facts.sources.length === 0) return {name: 'read', blocks: []};
  const {members, hasAuth, alarms, v2KeyCount} = facts;
  const unshown =
    members === undefined ? ['the members', 'their data'] : facts.cannotShow.flatMap((name) => UNSHOWN[name] ?? []);
  const alarmTexts = alarms?.map(({alarm, member}) => {
    const owner = members?.find(({id}) => id === member);
    return `alarm ${alarm} on ${owner === undefined ? member : nameOf(owner)}`;
  });
  const state = [
    ...(hasAuth === undefined ? [] : [`authentication ${hasAuth ? 'on' : 'off'}`]),
    ...(alarmTexts?.length === 0 ? ['no alarm'] : (alarmTexts ?? [])),
    ...(v2KeyCount === undefined ? [] : [v2KeyCount === 0 ? 'no v2 keys' : counted(v2KeyCount, 'v2 key')]),
  ];
  // A restore needs nothing but the file, and writes a new member list.
  const isRestore = upgrade.by === 'restoring';
  const texts = {
    members: members
      ?.map((member) => `${nameOf(member)}${member.isLearner ? ' (learner)' : ''}`)
      .sort()
      .join(', '),
    release: releaseText(facts, upgrade.now, isReleaseAssumed),
    database: databaseText(facts, upgrade.flags['quota-backend-bytes']),
    state: state.join(', '),
    log: logText(facts),
    stored: isRestore ? '' : storedText(answer, facts),
    'not shown':
      unshown.length === 0 || isRestore ? '' : `${listed(unshown)}. Add --data-dir with all members for that`,
  };
  const rows = Object.entries(texts).flatMap(([label, text]) => (text ? [{label, text}] : []));
  const title = `Read from your ${listed(facts.sources.map((source) => SOURCES[source]))}`;
  return {name: 'read', title, blocks: [{kind: 'facts', rows}]};
}

function releaseText({members = [], clusterVersion, cannotShow}: ClusterFacts, now = '', isAssumed: boolean): string {
  const releases = [...new Set(members.flatMap(({release}) => release ?? []))];
  const origin = isAssumed ? ' (assumed)' : cannotShow.includes('release') ? ' (as you say)' : '';
  const own = releases.length > 0 ? listed(releases) : `${now}${origin}`;
  return clusterVersion === undefined ? own : `${own}, cluster version ${clusterVersion.replace(/\.0$/, '')}`;
}

function databaseText({databaseBytes, quotaBytes, cannotShow}: ClusterFacts, flag: string | undefined): string {
  const given = quotaBytes ?? Number(flag ?? 0);
  if (databaseBytes === undefined) return given > 0 ? `a quota of ${sizeText(given)}` : '';
  const size = sizeText(databaseBytes);
  if (given < 0) return `${size}, no quota`;
  const quota = given || QUOTA_DEFAULT_BYTES;
  if (given === 0 && databaseBytes > quota && cannotShow.includes('flags'))
    return `${size}, above the default quota of ${sizeText(quota)}`;
  const percent = (100 * databaseBytes) / quota;
  return `${size}, ${percent < 1 ? 'below 1' : Math.floor(percent)}% of the ${given === 0 ? 'default ' : ''}quota of ${sizeText(quota)}`;
}

function logText({entriesSinceSnapshot: count, hasRaftSnapshot}: ClusterFacts): string {
  if (count === undefined) return '';
  const entries = `${grouped(count)} ${count === 1 ? 'entry' : 'entries'}`;
  return hasRaftSnapshot === false ? `${entries}, no raft snapshot yet` : `${entries} since the last raft snapshot`;
}

/** Known mistakes in the member list of the database, which releases from 3.6 on start from. */
function storedText(answer: UpgradeAnswer, facts: ClusterFacts): string {
  const remark = (id: string): string =>
    `(etcd #${id})${isHarmless(answer, id) ? ': no member fails for it on this route' : ''}`;
  const [learners, extra] = [staleLearners(facts).map(nameOf).sort(), (facts.extraMembers ?? []).map(nameOf)];
  const are = (names: readonly string[], one: string, several: string): string =>
    `${listed(names)} ${names.length === 1 ? one : several}`;
  return [
    ...(learners.length === 0
      ? []
      : [
          `${are(learners, 'is a voter, but stored as a learner', 'are voters, but stored as learners')} ${remark('19557')}`,
        ]),
    ...(extra.length === 0
      ? []
      : [`${are(extra, 'is', 'are')} in the database, but not in the cluster ${remark('20967')}`]),
  ].join('; ');
}

/** Only runs on the directories of all members show that, and only if every failure has another proven cause. */
function isHarmless({facts, safety, problems, undecided, runCount}: UpgradeAnswer, id: string): boolean {
  const isTried = facts?.sources.includes('data-dir') === true && !facts.cannotShow.includes('other-members');
  const hasOtherCauses = problems.every(
    ({flags, cause}) => flags !== undefined || (cause.ids.length > 0 && !cause.ids.includes(id)),
  );
  return isTried && runCount > 0 && safety !== 'undecided' && undecided.length === 0 && hasOtherCauses;
}

/** All other states are part of the verdict. */
export const statesSection = ({states = []}: UpgradeAnswer): AnswerSection => ({
  name: 'states',
  title: 'State of the cluster, without any upgrade',
  blocks: bullets(states.filter(({severity}) => severity === 'note').map(stateText)),
});
