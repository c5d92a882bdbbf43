// cluster/engines/binary/driver/features.ts: the parts of etcd's client that only some builds have. Each is a build tag of the
// files in driver/ that use it. A build's own source decides, because a fork or a backport need not follow the versions.
import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';

interface Feature {
  /** For a package, it is also the name of its folder. */
  readonly tag: string;
  /** The build must have this package. */
  readonly package: string;
  /** One of the package's files must contain this too. */
  readonly declares?: RegExp;
  /** The package is a module of its own, on which the server does not depend. */
  readonly isModule?: true;
}

export const FEATURES: readonly Feature[] = [
  {tag: 'cache', package: 'go.etcd.io/etcd/cache/v3', isModule: true},
  {tag: 'downgrade', package: 'go.etcd.io/etcd/client/v3', declares: /^func \(\w+ \*maintenance\) Downgrade\(/m},
  {tag: 'kubernetes', package: 'go.etcd.io/etcd/client/v3/kubernetes'},
  {tag: 'rangestream', package: 'go.etcd.io/etcd/client/v3', declares: /^func \(\w+ \*kv\) GetStream\(/m},
  // Before etcd 3.5.10, its gRPC has another interface for resolvers.
  {tag: 'resolver', package: 'go.etcd.io/etcd/client/v3/naming/resolver', declares: /\btarget\.URL\b/},
];

/** The names of the files that Go may compile, without tests. */
export const goFilesIn = (folder: string): string[] =>
  readdirSync(folder)
    .filter((name) => /^[^._].*(?<!_test)\.go$/.test(name))
    .sort();

/** `folders`: those of the packages that the build has, by their import paths. */
export function featuresIn(folders: ReadonlyMap<string, string>): string[] {
  const has = ({package: path, declares}: Feature): boolean => {
    const folder = folders.get(path);
    if (folder === undefined || declares === undefined) return folder !== undefined;
    return goFilesIn(folder).some((name) => declares.test(readFileSync(join(folder, name), 'utf8')));
  };
  return FEATURES.filter(has).map(({tag}) => tag);
}
