// commands/upgrade/tls/go-of-release.ts: the Go that etcd's own builds have. Go's library decides which certificates are
// accepted. etcd: "Compile with Go" in the changelogs; from 3.5.34 and 3.6.15 on, the Go that their modules require.
import {compareReleases, releaseOf} from '../../../server-core/release/release.ts';
import {modelOf} from '../../../server-core/release/released.ts';

/** The first release of etcd's minor with each minor of Go 1. */
// biome-ignore format: a table
const FIRST_WITH_GO: Readonly<Record<string, number>> = {
  '3.3.0': 9, '3.3.9': 10, '3.3.14': 12,
  '3.4.0': 12, '3.4.19': 16, '3.4.23': 17, '3.4.25': 19, '3.4.28': 20, '3.4.31': 21, '3.4.34': 22, '3.4.36': 23, '3.4.38': 24, '3.4.42': 25,
  '3.5.0': 16, '3.5.7': 17, '3.5.9': 19, '3.5.10': 20, '3.5.13': 21, '3.5.16': 22, '3.5.19': 23, '3.5.23': 24, '3.5.28': 25, '3.5.34': 26,
  '3.6.0': 23, '3.6.5': 24, '3.6.9': 25, '3.6.15': 26,
  '3.7.0': 26,
};

/** 17 for Go 1.17. 0 before etcd 3.3, whose Go has none of the rules that matter here. */
export function goOfRelease(build: string): number {
  const release = modelOf(build);
  // A minor without a row has the Go of the one before it.
  const isReached = ([first]: readonly [string, number]): boolean =>
    compareReleases(releaseOf(first), releaseOf(release)) <= 0;
  return Object.entries(FIRST_WITH_GO).findLast(isReached)?.[1] ?? 0;
}
