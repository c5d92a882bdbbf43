// history/findings/rule.ts: what a rule is: one way in which a check can fail, with the facts that show it and the sentence for them.
import type {System} from '../systems.ts';
import type {Independence} from './checks/check.ts';
import type {CheckName} from './checks.ts';
import type {RaceAccess} from './race-report.ts';

/** What a finding is about. Code reads these fields and the name of the rule, never the sentence. */
export interface Subject {
  readonly member?: string | undefined;
  /** The client or proxy of etcd that stands between callers and members, such as `grpc-proxy`. */
  readonly program?: string | undefined;
  readonly key?: string | undefined;
  /** The id of a watch of the record. */
  readonly watch?: number | undefined;
  /** 16 hexadecimal digits. */
  readonly lease?: string | undefined;
  readonly revision?: number | undefined;
  /** The last entry that the member had applied. */
  readonly appliedIndex?: number | undefined;
  readonly user?: string | undefined;
  /** The kind of the operator's step. */
  readonly step?: string | undefined;
  /** The release of the member. */
  readonly release?: string | undefined;
  /** The RPC whose response is wrong, such as `KV/RangeStream`. Only titles use it, so a failure is the same with any RPC. */
  readonly rpc?: string | undefined;
  /** The id of the expectation of an audit, how the user's program has ended, or the two functions of a data race. */
  readonly expectation?: string | undefined;
  /** What etcd itself said: the error of a request, or the last message of a member. */
  readonly error?: string | undefined;
  /**
   * What differs, if the rule covers several failures: a part of the state, a field, an RPC or a function of etcd. It has nothing that
   * was drawn. The name of a cause ends with it, so a released one never changes.
   */
  readonly detail?: string | undefined;
  /** How a response differs from the model's, whichever request shows it. Names of causes contain it too. */
  readonly reason?: string | undefined;
  /** A caller of a TLS listener has caused it, or could have, before any certificate was accepted. */
  readonly needsNoCertificate?: boolean | undefined;
  /** The same run does not fail in this way on the usual system. */
  readonly system?: System | undefined;
}

/** Facts that are numbers, and facts that are names. */
export type Numbers<Keys extends string> = Readonly<Record<Keys, number>>;
export type Names<Keys extends string> = Readonly<Record<Keys, string>>;

/** Where a finding shows in its run. */
export interface Evidence {
  /** When it shows first, in microseconds of virtual time. */
  readonly atUs?: number | undefined;
  /** Of a wrong stored state: when the next commit replaced it, if that was seen. */
  readonly untilUs?: number | undefined;
  /** The kernel event after which it shows, for `replay --until-event`. */
  readonly atEvent?: number | undefined;
  /** Ids of the operations that show it, the one that cannot be placed first. */
  readonly operations?: readonly number[] | undefined;
  /** For linearizability: the longest partial linearizations, as operation ids in order. */
  readonly linearizations?: readonly (readonly number[])[] | undefined;
  /** For kind 'error': the stack trace. For a data race: the report of the detector. */
  readonly stack?: string | undefined;
  /** For a data race: the later access, and the earlier one. */
  readonly accesses?: readonly RaceAccess[] | undefined;
  /** For a failure of a case: the name of its file and the line, as in `lease.case.ts:14`. */
  readonly source?: string | undefined;
}

/** A broken guarantee, a check without a result, or a failure of the simulator or the tester itself. */
export type FindingKind = 'violation' | 'unknown' | 'error';

export interface Rule<Facts> {
  readonly check: CheckName;
  readonly kind: FindingKind;
  /** One sentence for the user: what was expected, what was observed, where. */
  readonly say: (facts: Facts) => string;
  /** What went wrong, without who, where and when: a story shows those by itself. */
  readonly brief?: (facts: Facts) => string;
  /** The `detail` of its findings. */
  readonly detail?: (facts: Facts) => string | undefined;
  /** The `rpc` of its findings. */
  readonly rpc?: (facts: Facts) => string | undefined;
  /** For a rule that is independent although the other rules of its check are not. */
  readonly independent?: Independence;
  /** The title of its cause in a campaign. Absent: the title of its check, and its detail. */
  readonly title?: (finding: Subject) => readonly [words: string, fact: string | undefined];
}

/** `say` names the facts that a check must give. Those of Subject and Evidence are kept in the finding; the others are only for the sentence. */
export const rule = <Facts>(
  check: CheckName,
  say: (facts: Facts) => string,
  kind: FindingKind = 'violation',
): Rule<Facts> => ({
  check,
  kind,
  say,
});

/** For a rule that covers several failures. `detail` must be coarse enough that one defect has few of them, whatever the seed. */
export const withDetail = <Facts>(plain: Rule<Facts>, detail: (facts: Facts) => string | undefined): Rule<Facts> => ({
  ...plain,
  detail,
});

/** The fact follows the words after a colon, and is cut if it is long. */
export const withTitle = <Facts>(plain: Rule<Facts>, title: NonNullable<Rule<Facts>['title']>): Rule<Facts> => ({
  ...plain,
  title,
});
