// deployment/examination/logs/logged-member.ts: what the log of each member says about the state of the cluster, for the examination.
import type {LogFacts} from '../log-facts.ts';
import {fieldOf, type Sample} from './entry.ts';
import {type Event, START_PHRASES} from './events.ts';
import {ADDRESS_PHRASES, PeerAddress} from './peer-address.ts';
import {clusterVersionIn, hasPatch, highestOf, releaseIn} from './versions.ts';

/** etcd: etcdserver/corrupt.go. */
const HASH_MISMATCHES = [
  'found data inconsistency with peers',
  'found different hash values from remote peer',
  'same compact revision then hashes must match',
];
const ALARMS = ['', 'nospace ', 'corrupt '].flatMap((name) => [`alarm ${name}raised`, `alarm ${name}disarmed`]);

export const STATE_PHRASES = [
  ...HASH_MISMATCHES,
  ...ALARMS,
  ...ADDRESS_PHRASES,
  'compaction:<revision',
  'compaction:{revision',
];

const FAILED_COMPACTION = /failed to apply request.*compaction: ?[<{]revision: ?(\d+).*is a future revision/;
/** An operator can mistype a revision, and try again. A compactor that reads it from another member fails each time. */
const FAILED_COMPACTIONS_MIN = 3;

/** Gets the events of one member in order. */
export class LoggedMember {
  name: string;
  /** Of its last start. Perhaps only a minor. */
  release: string | undefined;
  releaseLine: Sample | undefined;
  clusterVersion: string | undefined;
  readonly alarms = new Set<string>();
  hashMismatch: Sample | undefined;
  /** Of its last start. */
  address = new PeerAddress();
  /** The first ones that have failed for a future revision, each with a higher one. */
  readonly failedCompactions: {readonly revision: number; readonly line: Sample}[] = [];
  /** A start replays earlier cluster versions too, so the highest since then is the present one. */
  private versionSinceStart: string | undefined;

  constructor(name: string) {
    this.name = name;
  }

  /** `lineAround`: the entry of the event, cut to the part with that phrase. */
  note({entry, phrases}: Event, lineAround: (phrase: string) => Sample): void {
    const {text} = entry;
    const has = (wanted: readonly string[]): boolean => phrases.some((one) => wanted.includes(one));
    if (has(START_PHRASES)) {
      this.name = fieldOf(text, 'name') ?? this.name;
      this.versionSinceStart = undefined;
      this.address = new PeerAddress();
    }
    if (has(ADDRESS_PHRASES)) this.address.note(text, () => lineAround('member'));
    const release = releaseIn(entry);
    if (release !== undefined && release !== this.release && (this.release === undefined || hasPatch(release))) {
      this.release = release;
      this.releaseLine = lineAround(release);
    }
    this.versionSinceStart = highestOf([this.versionSinceStart, clusterVersionIn(entry)]);
    this.clusterVersion = this.versionSinceStart ?? this.clusterVersion;
    if (has(HASH_MISMATCHES)) this.hashMismatch ??= lineAround('');
    if (has(ALARMS)) this.noteAlarm(text);
    const revision = Number(FAILED_COMPACTION.exec(text)?.[1] ?? 0);
    const failed = this.failedCompactions;
    if (failed.length < FAILED_COMPACTIONS_MIN && revision > (failed.at(-1)?.revision ?? 0))
      failed.push({revision, line: lineAround('compaction')});
  }

  private noteAlarm(text: string): void {
    const [alarm] = /NOSPACE|CORRUPT/.exec(text) ?? [];
    if (alarm === undefined) return;
    if (text.includes('disarmed')) this.alarms.delete(alarm);
    else this.alarms.add(alarm);
  }
}

type DivergedMember = LogFacts['diverged'][number] & {readonly line: Sample};

/** Every member applies a compaction at the same place of the log. If it fails on all, its client has a wrong revision. */
export function divergedAmong(members: readonly LoggedMember[]): DivergedMember[] {
  const failsOnAll = (revision: number): boolean =>
    members.length > 1 && members.every((one) => one.failedCompactions.some((other) => other.revision === revision));
  return members.flatMap(({name: member, hashMismatch, failedCompactions}): DivergedMember[] => {
    if (hashMismatch !== undefined) return [{member, sign: "a peer's hash differs from its own", line: hashMismatch}];
    const own = failedCompactions.filter(({revision}) => !failsOnAll(revision));
    const [first] = own;
    if (first === undefined || own.length < FAILED_COMPACTIONS_MIN) return [];
    return [{member, sign: 'compactions keep failing at revisions that it has not reached', line: first.line}];
  });
}

export function logFactsOf(members: readonly LoggedMember[]): LogFacts {
  return {
    releases: members.flatMap(({name: member, release}) => (release === undefined ? [] : {member, release})),
    // The log of a member that is down ends with the version that the cluster had then.
    clusterVersion: highestOf(members.map(({clusterVersion}) => clusterVersion)),
    diverged: divergedAmong(members),
    alarms: members.flatMap(({name: member, alarms}) => [...alarms].map((alarm) => ({member, alarm}))),
  };
}
