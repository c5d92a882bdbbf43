// history/findings/rules/cluster.ts: the rules for the life of a cluster: versions, downgrades, schemas, member lists and hashes.
// A version that is a number is a minor: 3.5 is 305.
import type {MemberList} from '../../cluster-log.ts';
import {
  describeCopy,
  describeList,
  describeListDifference,
  describeMissing,
  describeRole,
  fieldOfList,
  type ListDifference,
  type MissingAttributes,
  type OutdatedCopy,
  type RoleDifference,
} from '../describe-members.ts';
import {masked} from '../masked.ts';
import {type Names, type Numbers, rule, withDetail} from '../rule.ts';

type Server = Names<'member'> & {readonly release: string | undefined};
/** `from` undefined: there was no cluster version. */
type Move = Numbers<'to'> & {readonly from: number | undefined};
type Calm = Numbers<'calmUs'>;
/** The releases of the listed members, undefined for one that never started, and the cluster version. */
type Mix = {readonly releases: readonly (string | undefined)[]; readonly version: number | undefined};
/** What the member has, and what the first one had. */
type Differing<Value> = Server & {readonly own: Value; readonly first: Server; readonly other: Value};
type AfterEntry<Value> = Differing<Value> & Numbers<'index'>;

const minor = (version: number): string => `${Math.floor(version / 100)}.${version % 100}`;
const server = ({member, release}: Server): string => `${member} (${release})`;
const calm = ({calmUs}: Calm): string => `after ${Math.floor(calmUs / 1_000_000)} s of calm`;
const move = ({from, to}: Move): string =>
  `the cluster version ${from === undefined ? 'begins as' : `went from ${minor(from)} to`} ${minor(to)}`;

function mix({releases, version}: Mix): string {
  // A new cluster lists no members until the first one has applied its own addition.
  if (releases.length === 0) return 'before the cluster listed any member';
  const names = [...new Set(releases.map((release) => release ?? 'unstarted'))].sort();
  return `among ${names.join(', ')} at cluster version ${version === undefined ? 'undecided' : minor(version)}`;
}

const afterEntry = <Value>(facts: AfterEntry<Value>, describe: (value: Value) => string, what = ''): string =>
  `after entry ${facts.index}, ${server(facts)} has ${what}${describe(facts.own)}, but ${server(facts.first)} ${describe(facts.other)}`;

const ofStore = <Facts>(say: (facts: Facts) => string) =>
  rule('schema-conformance', (facts: Facts & Server) => `the store of ${server(facts)} ${say(facts)}`);

const SCHEMA_RULES = {
  'bucket-missing': withDetail(
    ofStore(({bucket}: Names<'bucket'>) => `has no bucket ${bucket}`),
    ({bucket}) => bucket,
  ),
  'bucket-unknown': withDetail(
    ofStore(({bucket}: Names<'bucket'>) => `has an unknown bucket ${bucket}`),
    ({bucket}) => bucket,
  ),
  'field-unknown': withDetail(
    ofStore(({field, bucket}: Names<'field' | 'bucket'>) => `has an unknown key ${field} in ${bucket}`),
    ({bucket, field}) => `${bucket} ${masked(field)}`,
  ),
  'field-too-new': withDetail(
    ofStore(
      ({field, bucket, since}: Names<'field' | 'bucket'> & Numbers<'since'>) =>
        `has the key ${field} of ${minor(since)} in ${bucket}`,
    ),
    ({bucket, field}) => `${bucket} ${field}`,
  ),
  'storage-version-unread': ofStore(() => 'has a storage version that was not read'),
  'storage-version-invalid': ofStore(
    ({version}: Names<'version'>) => `has the storage version "${version}", which is none`,
  ),
  'storage-version-too-old': ofStore(
    ({version}: Names<'version'>) => `has the storage version ${version}, whose schema does not have that key`,
  ),
  'storage-version-too-new': ofStore(
    ({version}: Names<'version'>) => `has the storage version ${version}, newer than the member`,
  ),
  'storage-version-without-key': ofStore(
    ({version}: Names<'version'>) => `has the storage version ${version} without its key`,
  ),
  'storage-version-without-term': ofStore(
    ({version}: Names<'version'>) => `has the storage version ${version} but no term`,
  ),
};

export type SchemaRule = keyof typeof SCHEMA_RULES;

const outdatedCopy = (facts: Server & OutdatedCopy): string =>
  `${server(facts)} ${describeCopy(facts)}; it reads this copy at its next start`;

export const CLUSTER_RULES = {
  ...SCHEMA_RULES,
  'version-of-other-major': rule('cluster-version', (facts: Move) => `${move(facts)}: another major`),
  'version-fell-too-far': rule('cluster-version', (facts: Move) => `${move(facts)}: more than one minor down`),
  'version-fell-without-downgrade': rule(
    'cluster-version',
    (facts: Move & {readonly isRun: boolean}) =>
      `${move(facts)}: no downgrade to it was under way${facts.isRun ? '' : ', nor does any member run it'}`,
  ),
  'version-rose-before-start': rule(
    'cluster-version',
    (facts: Move & Names<'member'>) => `${move(facts)}, but ${facts.member}, which is listed, has never started`,
  ),
  'version-above-member': rule(
    'cluster-version',
    (facts: Move & Server) => `${move(facts)}, above the server of ${server(facts)}`,
  ),
  'version-below-members': rule(
    'cluster-version',
    (facts: Move & Numbers<'lowest'>) => `${move(facts)}, though no member runs less than ${minor(facts.lowest)}`,
  ),
  'member-below-version': rule(
    'cluster-version',
    (facts: Server & Names<'version'>) =>
      `${server(facts)} runs in a cluster of version ${facts.version}, above its own`,
  ),
  'downgrade-before-version': rule(
    'downgrade-job',
    ({target}: Numbers<'target'>) => `a downgrade to ${minor(target)} began before there was a cluster version`,
  ),
  'downgrade-during-another': rule(
    'downgrade-job',
    ({target, other}: Numbers<'target' | 'other'>) =>
      `a downgrade to ${minor(target)} began during one to ${minor(other)}`,
  ),
  'downgrade-to-wrong-target': rule(
    'downgrade-job',
    ({target, version}: Numbers<'target' | 'version'>) =>
      `a downgrade to ${minor(target)} began at the cluster version ${minor(version)}`,
  ),
  'downgrade-ended-early': rule(
    'downgrade-job',
    ({target, newer}: Numbers<'target'> & {readonly newer: readonly Server[]}) =>
      `the downgrade to ${minor(target)} was ended as done, but there is ${newer.map(server).join(', ') || 'a member that never started'}`,
  ),
  'version-stuck': rule(
    'version-progress',
    (facts: Calm & Numbers<'wanted'> & {readonly version: number | undefined}) =>
      `${calm(facts)} the cluster version is ${facts.version === undefined ? 'not decided' : minor(facts.version)}, not ${minor(facts.wanted)}`,
  ),
  'downgrade-stuck': rule(
    'downgrade-progress',
    (facts: Calm & Numbers<'target'>) =>
      `${calm(facts)} the downgrade to ${minor(facts.target)} is not over, though all members run it`,
  ),
  'storage-version-stuck': rule(
    'storage-progress',
    (facts: Calm & Server & Names<'storageVersion'> & Numbers<'version'>) =>
      `${calm(facts)} the storage version of ${server(facts)} is ${facts.storageVersion}, the cluster version ${minor(facts.version)}`,
  ),
  'member-died': rule(
    'member-death',
    (facts: Server & Mix & Names<'error'> & {readonly entry: string | number | undefined}) =>
      `${server(facts)} exited${facts.entry === undefined ? '' : ` because of the committed entry ${facts.entry}`} ${mix(facts)}: ${facts.error}`,
  ),
  'unstarted-learner-is-voter': rule(
    'learner-promotion',
    ({method, id}: Names<'method' | 'id'>) =>
      `the response to ${method} lists ${id} as a voter, but it was added as a learner and has never run`,
  ),
  'list-differs-from-raft': withDetail(
    rule(
      'raft-membership',
      (facts: Server & {readonly role: RoleDifference}) =>
        `${server(facts)} has a wrong member list: ${describeRole(facts.role)}`,
    ),
    ({role: {role = 'absent'}}) => `${role} in raft`,
  ),
  'attributes-missing': withDetail(
    rule(
      'member-attributes',
      (facts: Server & {readonly missing: MissingAttributes}) =>
        `${server(facts)} lists ${describeMissing(facts.missing)}`,
    ),
    ({missing}) => missing.what,
  ),
  'stored-list-outdated': withDetail(
    rule('membership-equality', outdatedCopy),
    ({source, difference}) => `${source} ${fieldOfList(difference)}`,
  ),
  'stored-attributes-missing': withDetail(
    rule('membership-equality', outdatedCopy),
    ({source, difference}) => `${source} ${fieldOfList(difference)}`,
  ),
  'hashes-differ': rule(
    'hash-equality',
    (facts: Differing<number> & Numbers<'revision' | 'compactRevision'>) =>
      `at revision ${facts.revision}, compacted at ${facts.compactRevision}, ${server(facts)} has the hash ${facts.own}, but ${server(facts.first)} ${facts.other}`,
  ),
  'member-lists-differ': withDetail(
    rule(
      'membership-agreement',
      (facts: AfterEntry<MemberList> & {readonly difference: ListDifference}) =>
        `${afterEntry(facts, describeList)}: ${describeListDifference(facts.difference)}`,
    ),
    ({difference}) => fieldOfList(difference),
  ),
  'cluster-versions-differ': rule('cluster-version-agreement', (facts: AfterEntry<string | null>) =>
    afterEntry(facts, (version) => version ?? 'not decided', 'the cluster version '),
  ),
  'downgrade-jobs-differ': rule('downgrade-agreement', (facts: AfterEntry<string | undefined>) =>
    afterEntry(facts, (target) =>
      target === undefined ? 'no downgrade under way' : `a downgrade to ${target} under way`,
    ),
  ),
};
