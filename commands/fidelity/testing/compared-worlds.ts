// commands/fidelity/testing/compared-worlds.ts: comparisons of two simulated clusters, for tests: the same machinery as with a real one.

import type {CallSequence} from '../../../cluster/protocol/generator/call-sequence.ts';
import {loadCodec} from '../../../cluster/protocol/generator/codec.ts';
import {DEFAULTS, type Setting} from '../../../cluster/protocol/generator/settings.ts';
import {KEY_FILES} from '../../../cluster/setup/token-key.ts';
import {prelude} from '../compare/prelude.ts';
import {type Run, startRun} from '../compare/run.ts';
import {runSequence} from '../compare/run-plan.ts';
import {type ComparedCluster, startCompared} from '../wire/compared-cluster.ts';
import {memberNames, simulatedLike} from '../wire/fresh-clusters.ts';

const codec = loadCodec();

/** All clusters have the same URLs, and so the same ids. */
const urls = (name: string) => {
  const index = Number(name.slice(1));
  return {peerUrl: `http://127.0.0.1:${23_800 + index}`, clientUrl: `http://127.0.0.1:${23_790 + index}`};
};

/** A new simulated cluster. */
export function world(seed: number, count = 1, release = '3.5.16', setting = DEFAULTS): Promise<ComparedCluster> {
  const members = memberNames(count);
  const {flags, olderRelease = release} = setting;
  const port = simulatedLike({urls}, members, seed, {keyFiles: KEY_FILES});
  return startCompared(port, {name: 'simulated', members, release: olderRelease, flags});
}

/** Runs the plan on both clusters. */
export async function compare(
  plan: CallSequence,
  worlds: readonly [ComparedCluster, ComparedCluster],
  setting: Setting = DEFAULTS,
): Promise<Run> {
  const run = startRun(codec, worlds, {differencesMax: 10, setting, isKept: true});
  await prelude(run, false);
  await runSequence(run, plan);
  return run;
}
