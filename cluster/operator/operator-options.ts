// cluster/operator/operator-options.ts: what the operator gets from its run, and what it notes for a comparison with another run.
import type {Members} from '../members/members.ts';
import type {ClusterPort} from '../port.ts';
import type {AuditSettings} from '../steps/audit-settings.ts';
import type {CurrentStep, Step} from '../steps/steps.ts';
import type {MemberLook} from './look.ts';

export interface OperatorOptions {
  readonly port: ClusterPort;
  readonly members: Members;
  readonly steps: readonly Step[];
  /** There are faults in the meantime: everything may take longer, and limits for the cluster version do not hold. */
  readonly hasFaults: boolean;
  /** Microseconds that members may need to start, in addition to the usual time of a step. */
  readonly startUsMax: number;
  /** Who serves clients now, by name. */
  readonly setClientEndpoints: (members: readonly string[]) => void;
  readonly traffic: {readonly pause: () => void; readonly resume: () => void; readonly isQuiet: () => boolean};
  /** A step begins, for faults that wait for it; undefined: it has ended. */
  readonly onStep: (step: CurrentStep | undefined) => void;
  /** The cluster is well: a good moment to look at what members hold. */
  readonly onHealthy: () => void;
  /** The end of the downgrade job is about to be requested. */
  readonly onDowngradeCancel: () => void;
  /** The settings of members of a release, for audits. */
  readonly auditSettings: (release: string) => AuditSettings;
  /** Notes after each step what the members report, to compare it with another run. */
  readonly comparison?: StepComparison | undefined;
}

/** For a run that is compared with another one. */
export interface StepComparison {
  /** Members that the other run found for `leader` and `follower`: this one takes the same. Undefined: it is the first. */
  readonly targets?: readonly string[] | undefined;
}

/** The result of one step. */
export interface SeenStep {
  readonly text: string;
  /** `done`, or what went wrong. */
  readonly outcome: string;
  /** Empty in the middle of a change, when the moment decides what is seen. */
  readonly members: readonly MemberLook[];
}
