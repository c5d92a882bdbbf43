// cluster/binary/changed-functions.ts: what a build of etcd has changed, compared with the build before the change.
import type {Build} from '../../history/overrides.ts';
import {changedFunctions} from '../../sim/linux/go-diff.ts';
import {tableOf} from '../../sim/linux/go-table.ts';
import {locateBuild, supervisedOutput} from './build-file.ts';

export type BuildComparison =
  /** `changed`: the names of the functions that are new or differ. It is empty if the tables cannot be read. */
  | {readonly kind: 'compared'; readonly changed: string[]}
  | {readonly kind: 'same-file'}
  /** Another compiler changes nearly all functions. */
  | {readonly kind: 'other-go'; readonly go: string; readonly baselineGo: string};

const goOf = (path: string): string =>
  /^Go Version: (\S+)/m.exec(supervisedOutput(path, ['etcd', '--version']))?.[1] ?? 'an unknown release of Go';

/** Throws InputError if a file is missing. */
export function compareBuilds(build: Build, baseline: Build): BuildComparison {
  if (build.sha256 === baseline.sha256) return {kind: 'same-file'};
  const [path, baselinePath] = [locateBuild(build), locateBuild(baseline)];
  const [go, baselineGo] = [goOf(path), goOf(baselinePath)];
  if (go !== baselineGo) return {kind: 'other-go', go, baselineGo};
  const [before, after] = [tableOf(baselinePath), tableOf(path)];
  const changed = before && after ? changedFunctions(before, after) : [];
  return {kind: 'compared', changed: [...new Set(changed.map(({name}) => name))]};
}
