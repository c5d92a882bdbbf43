// tools/upgrade-truth/judge.ts: compares an answer with what real servers did.
import type {PrintedAnswer} from './ask.ts';
import type {RealFailure} from './waiting.ts';

export interface Failure {
  readonly kind: RealFailure['kind'];
  readonly message: string;
}

export interface Truth {
  /** Before the upgrade. */
  readonly alarms: readonly string[];
  /** Of the upgrade that changes only the binary. */
  readonly plain: Failure | 'passes';
}

/** `missing-release`: the plan names a release of which there is no binary. */
export type PlanResult = Failure | 'passes' | 'none' | 'missing-release';

export const DISAGREEMENTS = [
  'wrong NO PROBLEM FOUND',
  'wrong NOT SAFE',
  'wrong state',
  'no verdict',
  'the plan fails',
  'the rollback fails',
  'the restore fails',
] as const;
export type Judgement = 'right' | (typeof DISAGREEMENTS)[number];

export function judge(
  {safety, states}: Pick<PrintedAnswer, 'safety' | 'states'>,
  {alarms, plain}: Truth,
  plan: PlanResult,
): Judgement {
  if (safety === undefined) return 'no verdict';
  const named = states.flatMap(({alarm}) => alarm ?? []);
  // Each drawn cluster runs and serves, and only one with an alarm is above its quota.
  const isReal = ({kind, alarm}: PrintedAnswer['states'][number]): boolean =>
    kind === 'above-quota' ? alarms.includes('NOSPACE') : alarms.includes(alarm ?? '');
  const unusual = states.filter(({severity}) => severity !== 'note');
  if (!unusual.every(isReal) || !alarms.every((alarm) => named.includes(alarm))) return 'wrong state';
  if (safety === 'no-problem-found' && plain !== 'passes') return 'wrong NO PROBLEM FOUND';
  if (alarms.length > 0) return 'right';
  if (safety === 'undecided') return 'no verdict';
  if (safety !== 'no-problem-found' && plain === 'passes') return 'wrong NOT SAFE';
  return typeof plan === 'object' ? 'the plan fails' : 'right';
}

/** By the words of real etcd, or of clients.ts. */
const CAUSES: readonly (readonly [RegExp, string])[] = [
  [/too many learner|listed as a learner/, 'stale learners'],
  [/v2store|v2 ?request|v2 WAL|V2 ?API is deprecated/i, 'v2 keys in 3.6'],
  [/v2 API does not serve/, 'the v2 API is off'],
  [/^3\.7\.\d+: unmarshal should never fail/, 'v2 entries in 3.7'],
  [/flag provided but not defined/, 'removed flags'],
  [/auto-compaction-mode/, 'values in the configuration file'],
  [/negative serial/, 'certificates'],
  [/cipher suites/, 'TLS settings'],
  [/former member/, 'members that came back'],
  [/wrong (peer|client) URL|by its name/, 'old addresses or names'],
  [/no client URL|without a name/, 'missing addresses or names'],
];

export const causeOf = ({message}: Failure): string => CAUSES.find(([words]) => words.test(message))?.[1] ?? message;
