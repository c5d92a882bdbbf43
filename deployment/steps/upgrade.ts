// deployment/steps/upgrade.ts: the upgrade that a user asks about.
import type {ClusterFacts} from '../data/cluster-facts.ts';
import type {ClusterSize} from '../data/cluster-size.ts';
import type {UserFlags} from './flags.ts';
import type {Walk} from './walk.ts';

/** An upgrade whose setting is still open. */
export type Upgrade = Omit<Walk, 'setting'> & {
  /** Those of `flags` that are on a command line. Default: all. */
  readonly commandLine?: UserFlags;
} & {
  /** What the user's inputs show about the cluster. */
  readonly facts?: ClusterFacts;
  /** Absent: no input shows it. */
  readonly size?: ClusterSize;
  /** Releases that the cluster may have run before the first one of its route, the oldest first. */
  readonly earlier?: readonly string[];
};
