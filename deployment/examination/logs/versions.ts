// deployment/examination/logs/versions.ts: the release and the cluster version in an entry, as etcd, its tools and people write them.
import {type Entry, levelOf} from './entry.ts';

/** The other spellings are too short for the search, so they are found only in the head of a log. */
export const VERSION_PHRASES = [
  ...['etcd', 'server', 'cluster'].flatMap((owner) => [' ', '-', '_'].map((gap) => `${owner}${gap}version`)),
  'starting server... [version: ',
  'local-member-version',
  '"etcdserver":"3.',
  'server/v3@v3.',
];

/** People write their versions above what they paste. */
export const HEAD_LINE_COUNT = 20;

/** Other fields that end alike are about peers or limits. */
const RELEASE =
  /(?:etcd[ _-]?(?:server )?version|(?<![\w-])(?:local-|current-)?server[_-]version|local-member-version|\[version|"etcdserver"|etcd\/server\/v3@)(?: is)?["':=* ]*v?([023]\.\d{1,2}\.\d{1,3})\b/i;
/** As in `etcd v3.5`, the tag of an image, or the name of an archive. */
const INFORMAL_RELEASE = /\betcd(?:[ _-]?(?:version|release))?["':=* -]+v?([23]\.\d(?:\.\d{1,3})?)(?!\.?\d|[a-z])/i;
const CLUSTER_VERSION =
  /(?:(?<![\w-]|(?:minimal|minimum|maximum) )(?:determined-|new-)?cluster[ _-]?version(?: from [\d.]+)?(?: to| is)?|"etcdcluster"|updated cluster version.*"to")["':=*( ]*v?([23]\.\d{1,2})\b/i;

/** Perhaps only a minor. etcd's own warnings name other releases informally, so that spelling counts only outside a logger's line. */
export function releaseIn({text}: Entry): string | undefined {
  const informal = INFORMAL_RELEASE.exec(text)?.[1];
  return RELEASE.exec(text)?.[1] ?? (informal !== undefined && levelOf(text) === 'unknown' ? informal : undefined);
}

export const clusterVersionIn = ({text}: Entry): string | undefined => CLUSTER_VERSION.exec(text)?.[1];

export const hasPatch = (release: string): boolean => release.split('.').length > 2;

export const highestOf = (versions: readonly (string | undefined)[]): string | undefined =>
  versions
    .flatMap((one) => one ?? [])
    .sort((a, b) => a.localeCompare(b, 'en', {numeric: true}))
    .at(-1);
