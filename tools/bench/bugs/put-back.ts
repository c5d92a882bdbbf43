// tools/bench/bugs/put-back.ts: puts known bugs back into later patches of the model, as Magma does for fuzzers (Hazimeh and others,
// SIGMETRICS 2021). Only the members get them. Generators and checks see the plain release, so they cannot know of a bug.
// This file must be loaded before the model, so it imports nothing of it that reads the ledger.
import module from 'node:module';
import {remembered} from '../../../base/remembered.ts';
import {buildOf, fixesOf, minorOf, releaseOf, versionOf} from '../../../server-core/release/release.ts';
import {mutated, type Replacement} from '../../mutants/mutant.ts';

/** For the `fixes` of a run: all patches of that minor have the bug as this one has it. */
export const asIn = (id: string, patch: string): string => `${id}:as-in:${patch}`;

/** The opposite. A plain fix would also change minors that never had the bug. */
export const fixedUpTo = (id: string, patch: string): string => `${id}:up-to:${patch}`;

/** A build names hundreds of fixes, and the ledger asks for each of its changes. */
const fixesById = remembered((build) =>
  Map.groupBy(
    fixesOf(build).map((fix) => fix.split(':')),
    ([id]) => id,
  ),
);

/** The build that decides whether `build` has the change with these ids. */
export function decidingRelease(ids: readonly string[], build: string): string {
  const fixed: string[] = [];
  for (const [id = '', how, patch = ''] of ids.flatMap((one) => fixesById(build).get(one) ?? [])) {
    if (how !== undefined && minorOf(patch) !== minorOf(build)) continue;
    if (how === 'as-in') return patch;
    if (how === undefined || releaseOf(build).patch <= releaseOf(patch).patch) fixed.push(id);
  }
  return buildOf(versionOf(build), fixed);
}

const SIGNATURE = 'export function isOn(change: Change, release: string): boolean {';

const HOOK: Replacement = {
  name: 'put-back',
  file: 'release/ledger/change.ts',
  before: SIGNATURE,
  after: `import {decidingRelease} from '${import.meta.url}'; ${SIGNATURE} release = decidingRelease(idsOf(change), release);`,
};

/** Changes the ledger while it is loaded, which also works for the checkout of an earlier version. */
export function enablePuttingBack(): void {
  module.registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      return url.endsWith(HOOK.file) ? {...loaded, source: mutated(HOOK, String(loaded.source))} : loaded;
    },
  });
}
