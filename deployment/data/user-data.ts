// deployment/data/user-data.ts: the data directories of the user's members. They are only read.

import {must} from '../../base/assert.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {InputError} from '../../base/input-error.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import type {ImportedDir, ImportedMember} from '../../server-core/datadir/import-dir.ts';
import {kindOf} from '../../server-core/datadir/inspect.ts';
import {filesOfOtherMember} from '../../server-core/datadir/other-member.ts';
import type {Input} from '../examination/inputs/inputs.ts';
import {memberLogOf} from '../examination/stored/member-log.ts';
import type {UserFiles} from '../files/data-dir-files.ts';
import {isFolder, notDataDir} from '../files/data-dir-place.ts';
import {formatOf} from '../files/file-format.ts';
import {addressesOf, importAll, requireOneCluster, type Source} from '../files/import-data.ts';
import type {Allowed} from '../steps/setting.ts';
import type {ClusterFacts} from './cluster-facts.ts';
import {factsOfInputs} from './stored-facts.ts';

export interface UserData {
  /** Of each voting member of the cluster. */
  readonly members: readonly MemberData[];
  /** The release that was given, or a usual one of the cluster version. */
  readonly release: string;
  /** What the user should know: members that were rebuilt. */
  readonly notes: readonly string[];
  readonly facts: ClusterFacts;
  /** The directories, as the examination takes them. */
  readonly inputs?: readonly Input[] | undefined;
  /** Present if the members have only the database of a snapshot file; their logs are made up. */
  readonly snapshot?: {
    readonly file: FileData;
    /** If voters are stored as learners: the same members with a raft snapshot after the promotions. `members` have none. */
    readonly withSavedPromotions?: readonly MemberData[];
  };
}

const ROOT = '/etcd';

/**
 * Checks the directories. Members without one get the data of another member. Throws InputError, and DamagedDir with what the current release and
 * the `next` ones will do.
 */
export function dataOfDirs(given: readonly UserFiles[], from: string | undefined, next: readonly string[]): UserData {
  for (const one of given) refuseFile(one);
  const {sources, release} = importAll(given, from === undefined ? {} : {release: from}, next);
  // A wiped member can have founded a cluster of its own. The examination tells that from a mistake in the paths.
  for (const own of Map.groupBy(sources, ({dir}) => dir.clusterId).values()) requireOneCluster(own);
  const dirs = sources.map(({dir}) => dir);
  const newest = dirs.reduce((best, dir) => (lastIndexOf(dir) > lastIndexOf(best) ? dir : best));
  const voters = newest.members.filter(({isLearner}) => !isLearner);
  const missing = voters.filter(({id}) => !dirs.some(({self}) => self.id === id));
  const members = voters.map((member) => {
    const own = dirs.find(({self}) => self.id === member.id);
    const files = own?.files ?? filesOfOtherMember(newest.files, member.id);
    return {...dataOf(own?.self ?? member, files), lastIndex: lastIndexOf(own ?? newest)};
  });
  const notes = missing.map(
    (member) => `${nameOf(member)} has no directory here; it gets the data of ${nameOf(newest.self)}.`,
  );
  if (members.length === 0) throw new InputError(`${given[0]?.path}: its cluster has no voting members`);
  const inputs = sources.map(inputOf);
  return {members, release, notes, inputs, facts: must(factsOfInputs(inputs), 'the directories were read')};
}

/** The import has rejected all damage that a start does not repair. */
function inputOf({path, dir, survey: read}: Source): Input {
  const survey = must(read, 'a data directory was surveyed');
  const {files} = dataOf(dir.self, dir.files);
  return {
    path,
    kind: 'directory',
    files,
    survey,
    log: memberLogOf(survey),
    problems: [],
    isRunning: false,
    hasWalDir: false,
  };
}

const lastIndexOf = ({state}: ImportedDir): number => state.log?.lastIndex ?? 0;

/** A database or a snapshot file does not have the log, which decides whether the next release starts. */
function refuseFile({path, root, files}: UserFiles): void {
  const kind = kindOf(files, root);
  if (kind !== 'snapshot' && kind !== 'db') return;
  if (!isFolder(path) && formatOf(path) !== 'bolt') throw notDataDir(path, 'a file that is not from etcd');
  if (kind === 'snapshot')
    throw new InputError(`${path}: a snapshot file, not a data directory; use --snapshot ${path}`);
  throw notDataDir(path, 'a database without the log of the member');
}

const nameOf = ({name, id}: ImportedMember): string => name || id;

function dataOf(member: ImportedMember, files: ImportedDir['files']): MemberData {
  const relative = [...files].map(([path, bytes]) => [path.slice(ROOT.length + 1), bytes] as const);
  return {name: nameOf(member), addresses: addressesOf(member), files: new Map(relative)};
}

/** The directories contain the past of the cluster; what can still differ is the upgrade itself. */
const WITH_DATA: Allowed = {
  members: ['3'],
  past: ['fresh'],
  writes: ['few'],
  use: ['plain'],
  trouble: ['none', 'kill'],
};
/** One upgrade of large directories takes half a minute, so it is tried in the usual order only. */
const WITH_LARGE_DATA: Allowed = {...WITH_DATA, first: ['follower'], trouble: ['none']};
const LARGE_BYTES = 30_000_000;
/** From this size on, a single step takes so long that it is printed. */
export const SLOW_BYTES = 500_000_000;

export const largestDatabase = (members: UserData['members'] = []): number =>
  Math.max(0, ...members.map(({files}) => files.get('member/snap/db')?.length ?? 0));

/** The settings that are tried with the user's data. */
export const allowedWith = ({members}: UserData): Allowed =>
  largestDatabase(members) > LARGE_BYTES ? WITH_LARGE_DATA : WITH_DATA;
