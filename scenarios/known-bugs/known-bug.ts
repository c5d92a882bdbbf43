// scenarios/known-bugs/known-bug.ts: one known bug of etcd, as operators need it, and what shows it.
import type {RuleName} from '../../history/findings/rules.ts';

/** Facts from upstream's reports and from real servers. The ledger of the simulated server (server-core/release/ledger) has its own. */
interface Facts {
  /** What goes wrong, in one line. */
  readonly title: string;
  /** The releases with the bug: '3.4.0-3.4.24, 3.5.0-3.5.7'. For an upgrade: the releases that it starts from. */
  readonly releases: string;
  /** `releases` begins with the oldest one on which the bug was seen, and nobody has traced when it came. */
  readonly mayBeOlder?: true;
  /** It is in a feature that came with it, so a cluster that is upgraded does not meet it yet. */
  readonly isOfNewFeature?: true;
  /** Who is affected, and what they notice. */
  readonly affects: string;
  /** What to do. */
  readonly workaround: string;
  /** How it happens, and how it was fixed. */
  readonly story: string;
  /** Issues, pull requests and functions of etcd. */
  readonly sources: string;
  /** Not fixed by upstream in any release yet. */
  readonly isOpen?: true;
  /** Upstream wants it so: no bug, but users are surprised by it. */
  readonly isByDesign?: true;
  /**
   * The file in scenarios/cases/, without `.plan.json`, that breaks this rule on a binary with the bug. `seedCount`: it does so
   * with one of the seeds up to this one. `says`: a part of its symptom, if a broken build can break the rule in other ways too.
   */
  readonly onBinaries?: {
    readonly plan: string;
    readonly rule: RuleName;
    readonly says?: string;
    readonly seedCount?: number;
    /**
     * Present if other bugs have the same symptom. A failure is then this bug only if its run passes without each of these
     * requests or fields. Empty: nothing tells them apart, so the plan names no failure, and only judges a fix.
     */
    readonly triggers?: readonly {readonly rpc: string; readonly field?: readonly string[]}[];
  };
}

/**
 * A known bug. `case`: the file in scenarios/cases/ that fails in exactly these releases, without `.case.ts`. `notShown`: why there is none, for
 * example because it needs etcd 2.x.
 */
export type KnownBug = Facts &
  ({readonly case: string; readonly notShown?: never} | {readonly notShown: string; readonly case?: never});

/** Known bugs by id: the number of the issue, with a suffix if one issue describes two bugs. */
export type KnownBugs = Readonly<Record<string, KnownBug>>;
