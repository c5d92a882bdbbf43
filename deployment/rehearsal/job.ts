// deployment/rehearsal/job.ts: what the command and the process inside the network namespace send each other, as JSON.

import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import type {Namespaces} from '../../cluster/engines/real/namespace.ts';
import type {Walk} from '../steps/walk.ts';
import type {LoadResult} from './load.ts';

/** A member whose data directory was copied. */
export type Copy = Omit<MemberData, 'files'>;

/** In the folder of a job: files that are in no data directory. */
export const GIVEN_FOLDER = 'given';

export interface RehearsalJob {
  /** Those of the command, which the members must not share. */
  readonly outer: Namespaces;
  /** For data directories, certificates and logs. */
  readonly folder: string;
  /** Their directories are m1, m2 and so on. Without copies, only the namespace is tried. */
  readonly copies: readonly Copy[];
  /** Paths by release. */
  readonly binaries: Readonly<Record<string, string>>;
  readonly walk: Omit<Walk, 'data' | 'onStep'>;
  readonly hasAuth: boolean;
  readonly patienceUs: number;
  /** The route is not judged, and ends with a load of this number of requests. */
  readonly requestCount?: number | undefined;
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
  readonly load?: LoadResult;
}
