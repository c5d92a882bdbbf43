// cli/campaign/lacking-builds.ts: with --build, the earlier builds that a night makes because its state lacks them.
import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {shortHash} from '../../reports/campaign/guilty-commit.ts';
import {BUILD_NAME} from '../../runs/baseline/change/change.ts';
import {branchPointOf, UNSHALLOW} from '../../runs/bisect/history.ts';
import {folderOfBuild, type KeptBuild, keyOfBuild} from '../../runs/state/kept-builds.ts';
import {useBuilt} from '../options/build-option.ts';
import type {NightBuilder} from './night-builder.ts';

export interface ListedBuild extends KeptBuild {
  /** The path of etcd, if tonight's campaign has built it. */
  readonly made?: string;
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
  if (listed.length === 0) return branchPointFrom(builder, notes);
  const builds: ListedBuild[] = [];
  for (const one of listed) {
    const isAtHand = mayExecute && sha256Of(join(folderOfBuild(state, one.key), 'etcd')) === one.build.sha256;
    builds.push(isAtHand ? one : await madeAgain(one, builder));
  }
  return builds;
}

/** It keeps its key, by which the state knows it, although another Go makes another file. */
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
async function branchPointFrom(builder: NightBuilder, notes: string[]): Promise<ListedBuild[]> {
  const {root, head, isShallow} = builder.checkout;
  const commit = branchPointOf(root, head);
  // A job that keeps no state would otherwise pass every night.
  if (commit === undefined && isShallow)
    throw new InputError(`--build: the state has no earlier build to compare with, and ${UNSHALLOW}`);
  if (commit === undefined) {
    notes.push('warning: there is no earlier build, and the checkout has no tag of a release; fetch the tags');
    return [];
  }
  notes.push(`the state has no earlier build, so it takes ${shortHash(commit)}, where the newest release branched off`);
  try {
    const made = await builder.earlier(commit);
    const {build} = await useBuilt({file: made});
    return [{key: keyOfBuild(build), build: BUILD_NAME.parse({...build, commit}), night: '', made}];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    // It is listed like a lost build, so that the night runs and fills the state, but its new causes stay undecided.
    const build = {sha256: commit, version: 'without a build', commit};
    return [{key: commit.slice(0, 12), build, night: '', whyLacking: error.message}];
  }
}
