// history/left-out.ts: what a verdict does not cover: checks that did not apply, faults that these members cannot have,
// traffic that was not sent because of a known bug of etcd, known bugs that a check let pass, and parts of a Go program
// that the supervisor did not recognise. The code that skips something gives its name; this file has the words.

import {z} from 'zod';
import {PROCESS_CHECKS} from './findings/checks/processes.ts';

type Kind = 'check' | 'fault' | 'traffic' | 'excuse' | 'go';

interface Entry {
  readonly kind: Kind;
  readonly what: string;
  /** For a check or a fault: why it did not apply. For a part of a Go program: what follows for the user. */
  readonly why?: string;
  /** Issues, advisories or commits of etcd. */
  readonly bugs?: readonly string[];
}

interface Exemption extends Entry {
  readonly bugs: readonly string[];
  /** Exactly what the checks let pass, for the manual. */
  readonly tolerated: string;
}

const check = (what: string, why: string): Entry => ({kind: 'check', what, why});
const fault = (what: string, why: string): Entry => ({kind: 'fault', what, why});
const traffic = (what: string, ...bugs: string[]): Entry => ({kind: 'traffic', what, bugs});
const excuse = (what: string, tolerated: string, ...bugs: string[]): Exemption => ({
  kind: 'excuse',
  what,
  tolerated,
  bugs,
});
const go = (what: string, why: string): Entry => ({kind: 'go', what, why});

const NOT_SEEN = 'not visible in these members';
const NOT_IDLE = 'the cluster was not idle at the end';

const CHECKS = {
  history: check('the history', 'the members began with data, were a discovery service, or got unrecorded requests'),
  'program-tls': check('the requests of your program', 'TLS hides them'),
  tls: check('TLS', 'it needs binaries on the virtual clock'),
  through: check('the client or proxy', 'no request went through it'),
  'driver-tls': check("the comparison of the driver's calls with the model", 'TLS hides them'),
  'members-behind-proxy': check('what depends on the member that answers', 'grpc-proxy can answer from its cache'),
  'members-behind-cache': check('what depends on the member that answers', 'the package cache answers by itself'),
  packages: check('the promises of leasing, STM and naming', 'not all revisions of the store are known'),
  'bypassed-leasing': check('some calls through leasing', 'a client without the package may have changed its keys'),
  'tokens-of-client': check('the ends of tokens', 'clientv3 logs in again by itself'),
  processes: check('leaks and hangs', 'they need binaries on the virtual clock, and a run that has come to rest'),
  services: check('the progress of some services', 'the members rejected the calls, as for a full quota'),
  duties: check(
    'some pages, background tasks or the last test',
    'the cluster had an alarm or rejected the calls, or no damage fitted the files',
  ),
  'last-test': check(
    'the last test',
    'the build lacks a tool or an option, or the cluster rejected a call of the test',
  ),
  leaks: check(
    'some leaks',
    'the release of Go or a function of etcd is not known, or the package leasing must keep its keys',
  ),
  progress: check('progress at the end', 'not demanded'),
  raft: check('the rules of raft', NOT_SEEN),
  'raft-steps': check('the single steps and timers of raft', NOT_SEEN),
  'raft-messages': check(
    'the rules of raft for leaders, votes and acknowledgements',
    'TLS or an unknown format hides the messages',
  ),
  'commit-majority': check('the majority behind each commit', 'the beginning of the log was not seen'),
  model: check('the comparison with the model', 'a log was lost or damaged, or the model cannot execute it'),
  'model-at-small-limit': check('the comparison of responses with the model', 'a limit of the binary was lowered'),
  'model-members': check('the comparison of member lists with the model', 'the members ran several releases'),
  'member-states': check('the state after each entry and restart', NOT_SEEN),
  'applied-log': check('applied entries', NOT_SEEN),
  cluster: check('hashes, schemas and versions', NOT_SEEN),
  compactions: check('reads of compacted revisions', NOT_SEEN),
  space: check('the quota', NOT_SEEN),
  'space-of-old-data': check('the quota', 'the members began with data'),
  locks: check('locks', NOT_SEEN),
  'rebuilt-state': check('a part of the rebuilt state', 'it differs, and the release has a known bug in it'),
  'final-states': check('final states', NOT_IDLE),
  'last-events': check('the last events of watches', NOT_IDLE),
  watches: check('watches', 'none in the run'),
  leases: check('leases', 'none in the run'),
  'users-of-old-data': check('users and permissions', 'the members began with data'),
  'old-revisions': check('some old reads and events', 'a long run forgets revisions once they are compacted'),
  'unknown-tokens': check('the permissions of some calls', 'their tokens name no user'),
  'open-watches': check('the last events of watches', 'real clients can stop reading'),
  'reused-watch-ids': check('some watches', 'their ids were not unique on their stream'),
  discovery: check('the start through discovery', 'binaries get a static member list'),
  observers: check('what Election.Observe sends', 'no check has it'),
  metrics: check('some metrics', 'the simulated /metrics lacks them'),
  'v2-directories': check('some requests of the v2 API', 'only plain keys are checked'),
};

const NOT_POSSIBLE = 'not possible with these members';

const FAULTS = {
  'network-faults': fault('network faults', NOT_POSSIBLE),
  'machine-faults': fault('power, disk and clock faults', NOT_POSSIBLE),
  'driver-tls-faults': fault('faults that are aimed at single calls or connections of the driver', 'TLS hides them'),
  failpoints: fault('failpoints', NOT_POSSIBLE),
  'awaited-states': fault('faults that wait for a state of a member', NOT_POSSIBLE),
};

const TRAFFIC = {
  users: traffic('clients with users', '#11651', '#11943'),
  'users-with-steps': traffic('clients with users during steps', '#20792', '#12165'),
  'users-without-space': traffic('a full quota with users', '0da0cf479'),
  'forbidden-requests': traffic(
    'some requests without permission',
    'CVE-2023-32082',
    'CVE-2026-33343',
    'CVE-2026-33413',
    'CVE-2026-44283',
    'GHSA-xg4h',
  ),
  'changed-permissions': traffic('changes of permissions', '#13883'),
  'progress-requests': traffic('progress requests', '#15220', '#20221'),
  'progress-from-revision': traffic('progress notifications of watches from a revision', '#20221'),
  'deletes-in-txns': traffic('deletes of nothing in transactions', '92a0f08'),
  'past-reads-in-txns': traffic('reads of invalid revisions in writing transactions', '#18667'),
  'nested-puts-at-quota': traffic('nested puts at the quota', '#22140'),
  'negative-lease-ids': traffic('negative lease ids', '#12535'),
  'compacted-deletions': traffic('watches of a deletion at the compacted revision', '#18089'),
  'locks-of-ended-sessions': traffic('Lock calls whose session can end', '#11456'),
  'gateway-with-hostnames': traffic('requests to the JSON gateway with --client-cert-allowed-hostname', '#15755'),
  'keys-as-directories': traffic('updates of v2 keys with dir=true', '#518'),
};

const EXCUSES = {
  'paused-leader': excuse(
    'a lease ended early after its leader was paused',
    'a leader that was replaced during a pause continues, and revokes leases that have expired by its own count (also #22730)',
    '#15247',
  ),
  'clock-step': excuse(
    'a lease expired late after a step of the clock',
    "after a step of the leader's clock, older leases expire late: by the length of a step back, or by a request timeout after a step forward",
    '#12291',
  ),
  'panic-after-removal': excuse(
    'a removed member exited with a panic',
    'in the second between its removal and its exit, a member panics when a client requests its status',
    '#21966',
  ),
  'endless-ttl': excuse(
    'a lease had 292 years left during a change of the leader',
    'LeaseTimeToLive returns exactly 9223372036 s during a change of the leader',
    '#17506',
  ),
  'full-database': excuse(
    'a full database rejected a transaction without a put',
    'a full database rejects a transaction without a put',
    '#13435',
  ),
  'token-of-login': excuse(
    'a login was rejected because of an old token',
    'a login fails with "invalid auth token"',
    '#12165',
  ),
  'token-without-auth': excuse(
    'a token was rejected while authentication was disabled',
    'a token is rejected while authentication is disabled',
    '#13577',
  ),
  'lost-token': excuse(
    'a member rejected a valid token',
    'a member rejects a valid simple token; also in any cluster that mixes 3.4 with 3.5',
    '#13172',
    'tokens-of-two-releases',
  ),
  'unstarted-voter': excuse(
    'a learner that never ran was listed as a voter',
    'a response lists a learner that never ran as a voter',
    '#15096',
    '#21694',
  ),
};

const DIVERGES = 'two builds diverge sooner';

/** sim/linux/go-runtime/go-support.ts finds them. */
const GO_PARTS = {
  'go-release': go('this release of Go', 'it is newer than etcdsim, so check a surprising result with an older Go'),
  'go-functions': go('the table of functions', `there are no stalls, coverage, costs or stacks, and ${DIVERGES}`),
  'go-random-numbers': go('the generator of random numbers', DIVERGES),
  'go-map-seeds': go('the seeds of maps', DIVERGES),
  'go-pointer-keys': go('the hash of pointers', DIVERGES),
  'go-select-order': go('the order of cases in select', DIVERGES),
  'go-heap-minimum': go('the minimum size of the heap', DIVERGES),
  'go-select-loops': go('the entry of select', 'a program that loops around a select without blocking cannot run'),
  'go-stalls': go('the preemption of goroutines', 'stalls are left out, or hold more than one goroutine'),
  'go-instructions': go('some instructions', 'their functions get no stalls inside, and no coverage of lines'),
  'go-inlined-calls': go('the table of inlined calls', 'stacks and changed lines miss inlined functions'),
  'go-page-size': go('the size of pages', 'databases have larger pages than usual'),
  'go-shortcuts': go('the code that sleeps, reads the counter or makes system calls', 'runs are slower'),
};

const ENTRIES = {...CHECKS, ...FAULTS, ...TRAFFIC, ...EXCUSES, ...GO_PARTS};

export type TrafficName = keyof typeof TRAFFIC;
export type ExemptionName = keyof typeof EXCUSES;
/** Records contain the names, so a released one never changes. */
export type LeftOutName = keyof typeof ENTRIES;

const NAMES = Object.keys(ENTRIES) as LeftOutName[];

export const EXEMPTION_NAMES: readonly ExemptionName[] = NAMES.filter((name): name is ExemptionName => name in EXCUSES);

export const exemptionNamed = (name: ExemptionName): Exemption => EXCUSES[name];

export const leftOutSchema = z.strictObject({
  kind: z.enum(['check', 'fault', 'traffic', 'excuse', 'go']),
  name: z.enum(NAMES),
  /** Issues, advisories or commits of etcd; absent for a check, a fault or a part of a Go program. */
  bugs: z.array(z.string()).optional(),
});

export type LeftOut = Readonly<z.infer<typeof leftOutSchema>>;

/** A run that was not examined for it, or not to the end, says nothing about a leak or a hang. */
export const isUnexamined = (check: string, leftOut: readonly LeftOut[] = []): boolean =>
  check in PROCESS_CHECKS && leftOut.some(({name}) => name === 'processes' || name === check);

/** With the number of passed runs of a campaign for which it holds. */
export type CountedLeftOut = LeftOut & {readonly runCount: number};

/** As a record has them: each once, in a fixed order. */
export function leftOutOf(names: Iterable<LeftOutName>): LeftOut[] {
  const given = new Set(names);
  return NAMES.filter((name) => given.has(name)).map((name) => {
    const {kind, bugs} = ENTRIES[name];
    return {kind, name, ...(bugs === undefined ? {} : {bugs: [...bugs]})};
  });
}

/** Each once, with the runs of all its entries. */
export const summedLeftOut = (parts: readonly Pick<CountedLeftOut, 'name' | 'runCount'>[]): CountedLeftOut[] =>
  leftOutOf(parts.map(({name}) => name)).map((part) => ({
    ...part,
    runCount: parts.reduce((sum, {name, runCount}) => sum + (name === part.name ? runCount : 0), 0),
  }));

const HEADS: readonly (readonly [Kind, string])[] = [
  ['check', 'not checked'],
  ['fault', 'not injected'],
  ['traffic', 'not sent, to avoid known bugs'],
  ['excuse', 'tolerated as a known bug'],
  ['go', 'not recognised in a Go binary'],
];

/** A short clause about all parts; undefined if nothing was omitted. */
export function leftOutSummary(parts: readonly LeftOut[]): string | undefined {
  const namesOf = (kind: Kind): LeftOutName[] => parts.filter((part) => part.kind === kind).map(({name}) => name);
  const clause = ({length}: readonly unknown[], one: string, many: string): string[] =>
    length === 0 ? [] : [length === 1 ? `1 ${one}` : `${length} ${many}`];
  const unused = namesOf('check').filter((name) => name === 'watches' || name === 'leases');
  const checks = namesOf('check').filter((name) => name !== 'watches' && name !== 'leases');
  const clauses = [
    ...(unused.length === 0 ? [] : [`no ${unused.join(' or ')} were used`]),
    ...clause(checks, 'check did not apply', 'checks did not apply'),
    ...clause(namesOf('fault'), 'kind of fault was not possible', 'kinds of fault were not possible'),
    ...clause(
      namesOf('traffic'),
      'kind of request was left out to avoid known bugs',
      'kinds of request were left out to avoid known bugs',
    ),
    ...clause(namesOf('excuse'), 'known bug was tolerated', 'known bugs were tolerated'),
    ...clause(namesOf('go'), 'part of a Go binary was not recognised', 'parts of a Go binary were not recognised'),
  ];
  return clauses.length === 0 ? undefined : clauses.join('; ');
}

/** For parts of a Go program: what they are, grouped by what follows from them. */
export const consequencesOf = (names: readonly (keyof typeof GO_PARTS)[]): [why: string, what: string[]][] =>
  [...Map.groupBy(names, (name) => GO_PARTS[name].why ?? '')].map(([why, own]) => [
    why,
    own.map((name) => GO_PARTS[name].what),
  ]);

/** One line for each kind of omission. */
export function leftOutLines(parts: readonly (LeftOut & {readonly runCount?: number})[] = []): string[] {
  return HEADS.flatMap(([kind, head]) => {
    const own = parts.filter((part) => part.kind === kind);
    const notes = own.map(({name, bugs = [], runCount}) => {
      const runs = runCount === undefined ? '' : `; ${runCount} ${runCount === 1 ? 'run' : 'runs'}`;
      return ` (${ENTRIES[name].why ?? bugs.join(' ')}${runs})`;
    });
    // Neighbours share a note.
    const texts = own.map(({name}, at) => ENTRIES[name].what + (notes[at] === notes[at + 1] ? '' : notes[at]));
    return own.length === 0 ? [] : [`${head}: ${texts.join(', ')}`];
  });
}
