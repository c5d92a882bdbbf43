// runs/jobs/job.ts: the kinds of work that a thread can get. They are plain data, because they are sent to it.

import type {PlanOverride} from '../../history/overrides.ts';
import type {Repeated} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import type {Recipe} from '../../scenarios/search/recipe.ts';
import type {Change} from '../baseline/change/change.ts';
import type {ExperimentsTask} from '../baseline/experiments/task.ts';
import type {BaselineChoice} from '../baseline/runs/same-seed.ts';

/** What every kind of job has. */
interface BasicJob {
  readonly scenario: string;
  readonly seed: number;
  readonly plant?: string | undefined;
  readonly overrides: readonly PlanOverride[];
  /** Other runs follow, so a binary or a tool that this one lacks must not end them. */
  readonly isOneOfMany?: boolean | undefined;
  /** Of a campaign's search: how its plan was drawn. Only its line needs that. */
  readonly recipe?: Recipe | undefined;
}

/** What a run measures. */
interface Measures {
  /** For binaries: return the functions that ran. */
  readonly measuresCoverage?: boolean | undefined;
  /** With it, these functions are left out, and cost no breakpoint. The run is the same whatever they are. */
  readonly knownFunctions?: readonly string[] | undefined;
  /** With it, the calls of these functions are counted. */
  readonly counted?: readonly string[] | undefined;
  /** With it, the executions of these lines are counted too. */
  readonly diff?: Change['diff'];
  /** With it: the hashes of the binaries of which the result has the branches and calls that ran, except for the known ones. */
  readonly decisionsIn?: readonly string[] | undefined;
  readonly knownDecisions?: readonly number[] | undefined;
}

/** What comes back beside the verdict. */
interface WantedDocuments {
  /** Return the record even if there is no finding. */
  readonly wantRecord: boolean;
  /** Return it if the run differs from the model. */
  readonly wantRecordOfDifference?: boolean | undefined;
  /** With the record of a finding, return the logs of binaries. For a case, that takes a second run. */
  readonly wantLogs?: boolean | undefined;
  /** Return the page even if there is no finding. */
  readonly wantPage?: boolean | undefined;
  /** Return no page even if there is a finding. */
  readonly hasNoPage?: boolean | undefined;
  /** The page of a finding has the messages between members. That takes a second run. */
  readonly wantMessages?: boolean | undefined;
  /** For the commands on the page: the name of the program, and the folder in which the results are saved. */
  readonly commands?: {readonly program: string; readonly out: string} | undefined;
}

/** One run of a scenario or a case. */
export interface RunJob extends BasicJob, Measures, WantedDocuments {
  /** Where this machine has the case, if its name is not its path. */
  readonly caseFile?: string | undefined;
  /** Runs in place of the plan of the seed. That of a record need not pass the checks of a new plan. */
  readonly plan?: Plan | undefined;
  /** Known bugs that the user accepts. If the run fails, experiments find its cause. */
  readonly acceptedFixes?: readonly string[] | undefined;
  /** The build before the change, which may make the same run. */
  readonly baseline?: BaselineChoice | undefined;
  /** The run is that of a record, so no crash is added to it. */
  readonly isOfRecord?: boolean | undefined;
  /** Run it a second time and compare the digests. */
  readonly twice: boolean;
  /** The run repeats a record, and differs from it. */
  readonly repeated?: Repeated | undefined;
}

/** One part of the differential test, the costs or the experiments; the scenario says which. */
export interface PartJob extends BasicJob {
  readonly experiments: ExperimentsTask;
}

export type Job = RunJob | PartJob;

export const isPartJob = (job: Job): job is PartJob => 'experiments' in job;
