// commands/upgrade/rehearsal/job.ts: what the command and the process inside the network namespace send each other, as JSON.
import type {Namespaces} from '../../../cluster/real/namespace.ts';
import type {UserFlags} from '../flags.ts';
import type {Section} from '../steps.ts';

/** A member whose data directory was copied. */
export interface Copy {
  readonly name: string;
  /** The path of the copy. */
  readonly dataDir: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

export interface RehearsalJob {
  /** Those of the command, which the members must not share. */
  readonly outer: Namespaces;
  /** For certificates, logs and new members. */
  readonly folder: string;
  /** That with the longest log first. Without copies, only the namespace is tried. */
  readonly copies: readonly Copy[];
  /** Paths by release. */
  readonly binaries: Readonly<Record<string, string>>;
  readonly flags: UserFlags;
  readonly sections: readonly Section[];
  /** The first start of each copy is the first one of the plan. Otherwise all start on their present release before. */
  readonly isDirect: boolean;
  /** How long one step may take. */
  readonly withinMs: number;
}

export interface RehearsalFailure {
  readonly message: string;
  /** The index of the section of the plan; that after the last one is the final restart. */
  readonly section: number;
  /** If a member exited: its release and the last line of its log. */
  readonly exit?: {readonly release: string; readonly message: string};
  /** It says nothing about the upgrade: it happened before the first change, or this machine caused it. */
  readonly isUndecided?: true;
}

export interface RehearsalResult {
  /** Why no member was started. */
  readonly notIsolated?: string;
  readonly failure?: RehearsalFailure | undefined;
}
