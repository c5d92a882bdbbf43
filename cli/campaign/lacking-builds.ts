// cli/campaign/lacking-builds.ts: with --build, the earlier builds that a night makes because its state lacks them.
import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {shortHash} from '../../reports/campaign/guilty-commit.ts';
import {BUILD_NAME} from '../../runs/baseline/change/change.ts';
import {branchPointOf, isAncestor, UNSHALLOW} from '../../runs/bisect/history.ts';
import {folderOfBuild, type KeptBuild, keyOfBuild} from '../../runs/state/kept-builds.ts';
import {useBuilt} from '../options/build-option.ts';
import type {NightBuilder} from './night-builder.ts';

export interface ListedBuild extends KeptBuild {
  /** The path of etcd, if tonight's campaign has built it. */
  readonly made?: string;
  /** By the hashes of that build. Its `key` stays the same from night to night, although another Go makes other files. */
  readonly keyOfMade?: string;
  /** Why there is no file that may be executed. */
  readonly whyLacking?: string;
}

interface Night {
  readonly state: string;
  /** The files in the state. */
  readonly mayExecute: boolean;
  readonly builder: NightBuilder;
}

/** `listed`: the earlier builds that the state names. Throws InputError. */
export async function withLackingBuilds(
  listed: readonly KeptBuild[],
  {state, mayExecute, builder}: Night,
  notes: string[],
): Promise<ListedBuild[]> {
  const builds: ListedBuild[] = [];
  for (const one of listed) {
    const isAtHand = mayExecute && sha256Of(join(folderOfBuild(state, one.key), 'etcd')) === one.build.sha256;
    builds.push(isAtHand ? one : await madeAgain(one, builder));
  }
  const oldest = listed.at(-1);
  const commit = oldest === undefined ? onlyBranchPoint(builder, notes) : branchPointBefore(oldest, builder);
  return commit === undefined ? builds : [...builds, await buildOfBranchPoint(commit, builder)];
}

async function madeAgain(one: KeptBuild, builder: NightBuilder): Promise<ListedBuild> {
  const {commit} = one.build;
  if (commit === undefined) return {...one, whyLacking: 'its file cannot be used, and it names no commit to build'};
  try {
    const made = await builder.earlier(commit);
    return {...one, made, build: {...one.build, sha256: must(sha256Of(made), 'it was just made')}};
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return {...one, whyLacking: error.message};
  }
}

/** Throws InputError. */
function onlyBranchPoint({checkout: {root, head, isShallow}}: NightBuilder, notes: string[]): string | undefined {
  const commit = branchPointOf(root, head);
  // A job that keeps no state would otherwise pass every night.
  if (commit === undefined && isShallow)
    throw new InputError(`--build: the state has no earlier build to compare with, and ${UNSHALLOW}`);
  notes.push(
    commit === undefined
      ? 'warning: there is no earlier build, and the checkout has no tag of a release; fetch the tags'
      : `the state has no earlier build, so it takes ${shortHash(commit)}, where the newest release branched off`,
  );
  return commit;
}

/** With a state too, or a regression that the first night has missed would count as an old bug in the second. */
function branchPointBefore({build}: KeptBuild, {checkout: {root, head}}: NightBuilder): string | undefined {
  const commit = branchPointOf(root, head);
  if (commit === undefined || build.commit === undefined) return undefined;
  return isAncestor(root, commit, build.commit) && !isAncestor(root, build.commit, commit) ? commit : undefined;
}

async function buildOfBranchPoint(commit: string, builder: NightBuilder): Promise<ListedBuild> {
  const listed = {key: commit, night: ''};
  try {
    const made = await builder.earlier(commit);
    const {build} = await useBuilt({file: made});
    return {...listed, build: BUILD_NAME.parse({...build, commit}), made, keyOfMade: keyOfBuild(build)};
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    // It is listed like a lost build, so that the night runs and fills the state, but its new causes stay undecided.
    return {...listed, build: {sha256: commit, version: 'unknown', commit}, whyLacking: error.message};
  }
}
