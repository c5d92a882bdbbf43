// cli/pull-request/pull-request-arguments.ts: the options of `etcdsim pull-request`, as commander returns them.
import type {CampaignArguments} from '../campaign/campaign-command.ts';

export interface PullRequestArguments extends Omit<CampaignArguments, 'out'> {
  readonly out?: string;
  readonly base?: string;
  readonly heads?: readonly string[];
  /** Hidden: --heads has the base built in a sandbox. */
  readonly onlyBase?: boolean;
  /** No option: those that the user has typed. */
  readonly typed?: readonly string[];
}
