// tools/ways-in/testing/way.ts: what the ways into a cluster have in common.
import type {VirtualEngine} from '../../../history/engine.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {Script} from './script.ts';

export interface Way {
  /** The machines on which its clients run. */
  readonly hosts: RegExp;
  /** Sends the script to a cluster of one member. Returns the findings of the run, and its differences from the model. */
  play(script: Script, engine: VirtualEngine): Promise<readonly Finding[]>;
}

/** The member has elected itself by then, and the checks of leases no longer allow for that. */
export const START_US = 2_500_000;
/** For the last responses on streams. */
export const LINGER_US = 300_000;
