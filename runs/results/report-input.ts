// runs/results/report-input.ts: what a campaign is judged and reported from.
import type {FailRules} from '../../reports/campaign/campaign-report.ts';
import type {Place} from '../causes/describe.ts';
import type {Found} from '../causes/found.ts';
import type {Manifest} from '../output/manifest.ts';
import type {State} from '../state/state.ts';
import type {AcceptedFailures} from './accepted-failures.ts';
import type {Tally} from './tally.ts';

/** What a merge has noticed about its shards. */
export interface Reservations {
  /** Which shards did not run to their end, and why else it is no pass; without full stops. */
  readonly interruption?: string | undefined;
  readonly doubts?: readonly string[] | undefined;
  readonly warnings?: readonly string[] | undefined;
}

export interface ReportInput extends Place, Reservations, FailRules {
  readonly file: Manifest;
  readonly tally: Tally;
  /** CampaignCauses.found */
  readonly found: Found;
  /** As it was before this campaign. */
  readonly state: State;
  /** Where `state` is from. Undefined: the command has no state, so there are no nights and no cause is new. */
  readonly stateFolder: string | undefined;
  readonly accepted: AcceptedFailures;
  /** The user has asked that only new causes count, so an undecided one passes. */
  readonly passesUndecided?: boolean | undefined;
  /** A warning about a cost fails the job. */
  readonly failsOnCost?: boolean | undefined;
  /** Quoted for a shell. */
  readonly command: string;
}
