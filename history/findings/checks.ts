// history/findings/checks.ts: the one table of checks. Code that treats checks differently reads a column of it, and
// never guesses from a name. Records and users' accept lists contain the names, so a released name never changes.

import {type Check, checksWith, type Harm} from './checks/check.ts';
import {CLIENT_CHECKS} from './checks/clients.ts';
import {CLUSTER_CHECKS} from './checks/cluster.ts';
import {PROCESS_CHECKS} from './checks/processes.ts';
import {RAFT_CHECKS} from './checks/raft.ts';

/** The checks that judge etcd. */
export const ETCD_CHECKS = {...RAFT_CHECKS, ...CLIENT_CHECKS, ...CLUSTER_CHECKS, ...PROCESS_CHECKS};

const NO_GUARANTEE: Check = checksWith({
  topic: 'other',
  needs: 'clients',
  harm: 'wrong-answer',
  group: 'other',
  shows: [],
})('A check *failed*', 'see the message of the check', 'this version of etcdsim');

const CHECKS = {
  ...ETCD_CHECKS,
  // etcd does not promise to equal the model, so these findings are only the `differences` of a run.
  model: {
    ...NO_GUARANTEE,
    title: 'The binary *behaves differently* from the model',
    guarantee: 'the same committed entries give the same responses, events and stored state as in the model',
    source: 'The model of the release',
    isBroad: true,
    independent: 'difference',
    selectedAs: 'difference',
  } satisfies Check,
  'baseline-outcomes': {
    ...NO_GUARANTEE,
    title: 'The build does what *the baseline never does*',
    guarantee: 'the same actions have only outcomes that they also have on the baseline',
    source: 'The build before the change',
    isBroad: true,
  },
  'sequential-outcomes': {
    ...NO_GUARANTEE,
    title: 'Two concurrent actions have an outcome that *no sequential order* gives',
    guarantee: 'an operation takes effect at one moment between its call and its response',
    source: 'etcd API guarantees',
    isBroad: true,
  },
  program: {
    ...NO_GUARANTEE,
    title: 'Your program *failed*',
    guarantee: 'your program exits with code 0, and copes with what etcd may do',
    source: 'its exit code and its requests',
    harm: 'assertion',
    group: 'case',
    isBroad: true,
  } satisfies Check,
  'data-race': {
    ...NO_GUARANTEE,
    title: 'Two goroutines have a *data race*',
    guarantee: 'accesses to the same memory are synchronized if one of them writes',
    source: 'The Go Memory Model',
    harm: 'hidden',
    isBroad: true,
    independent: 'violation',
    selectedAs: 'race',
  } satisfies Check,
  // In a public job of CI, it stands for a finding whose severity is `security`.
  withheld: {
    ...NO_GUARANTEE,
    title: 'A possible *vulnerability* was found',
    guarantee: 'only accepted callers are served, and only within their permissions',
    source: "etcd's THREAT_MODEL.md",
    isBroad: true,
  } satisfies Check,
  // These say why a run has no verdict about etcd, or repeat the verdict of another program.
  simulator: NO_GUARANTEE,
  determinism: NO_GUARANTEE,
  'recorded-failure': NO_GUARANTEE,
  'run-size': NO_GUARANTEE,
  'not-simulated': NO_GUARANTEE,
  'missing-server': NO_GUARANTEE,
  'missing-client': NO_GUARANTEE,
  verdict: NO_GUARANTEE,
};

export type CheckName = keyof typeof CHECKS;

/** Takes any name, because a record of another version can have checks that this version lacks. */
export const checkNamed = (name: string): Check =>
  Object.hasOwn(CHECKS, name) ? CHECKS[name as CheckName] : NO_GUARANTEE;

const RANKS: Readonly<Record<Harm, number>> = {
  'lost-write': 0,
  'wrong-data': 1,
  'wrong-answer': 1,
  exit: 2,
  outage: 3,
  // The general checks say more than an assertion of a case about the same failure.
  assertion: 4,
  hidden: 5,
};

/** Users care most about the findings with the lowest rank. Any violation by etcd may be why the user's program has failed. */
export const rankOf = (name: string): number => (name === 'program' ? RANKS.hidden + 1 : RANKS[checkNamed(name).harm]);
