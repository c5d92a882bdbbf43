// runs/results/campaign-results.ts: what the runs of a campaign mean: their totals and causes, judged with
// the earlier campaigns and the accept file. `campaign`, `campaign merge` and `run` all give their lines to this class.
import {DIFFERENTIAL, MIXED_CLUSTER} from '../../reports/baseline/differential-summary.ts';
import type {CampaignReport} from '../../reports/campaign/campaign-report.ts';
import {CampaignCauses, type CausesOptions} from '../causes/campaign-causes.ts';
import {CauseThreads, type CauseThreadsOptions} from '../causes/cause-threads.ts';
import {saveProfiles} from '../comparison/cost-tally.ts';
import type {Manifest} from '../output/manifest.ts';
import type {ResultLine} from '../output/result-line.ts';
import {isReview, scenariosOf} from '../spec.ts';
import {isRecorded, type NightInput, recordNight} from '../state/record-night.ts';
import {inTurnAt} from '../state/state.ts';
import {BroadLines} from './broad-lines.ts';
import {makeReport} from './make-report.ts';
import type {ReportInput, Reservations} from './report-input.ts';
import {type RunDetails, Tally} from './tally.ts';

export type ResultsOptions = CausesOptions &
  Pick<ReportInput, 'command' | 'stateFolder' | 'passesUndecided' | 'failsOnCost'> &
  Pick<NightInput, 'build'>;

export class CampaignResults {
  readonly causes: CampaignCauses;
  readonly tally: Tally;
  readonly options: ResultsOptions;
  private readonly broadLines: BroadLines;

  constructor(options: ResultsOptions) {
    this.options = options;
    this.broadLines = new BroadLines(options.accepted);
    this.tally = new Tally(options.spec);
    this.causes = new CampaignCauses({
      ...options,
      changes: this.tally.change,
      awaitsHarm: () => this.awaitsMixedCluster,
    });
  }

  private get awaitsMixedCluster(): boolean {
    const {spec} = this.options;
    if (!isReview(spec) || !scenariosOf(spec).includes(DIFFERENTIAL)) return false;
    const {hasBegun, leftOut} = this.tally.differential.summary();
    return !hasBegun || leftOut.includes(MIXED_CLUSTER);
  }

  /** The causes that fail the job. */
  get failingCount(): number {
    return this.causes.failingCount;
  }

  /** Have runs failed, in this campaign or in an earlier one? */
  get expectsFailures(): boolean {
    const {state, accepted} = this.options;
    return state.causes.length + accepted.names.length + this.tally.total('violationCount') > 0;
  }

  /** For the manifest. */
  get counts(): Pick<Manifest, 'runCount' | 'replayCount'> {
    return {runCount: this.tally.total('runCount'), replayCount: this.causes.found.replays.length};
  }

  add(line: ResultLine, details?: RunDetails): void {
    this.tally.add(line, details);
    if (this.options.spec.plant === undefined) this.broadLines.add(line);
    if (line.cost !== undefined) saveProfiles(this.options.out, line.cost);
    if (line.accepted !== true && !this.tally.isSkipped(line)) this.causes.add(line);
  }

  /** After the last run: makes the experiments and explanations that are still missing. */
  async findCauses(options: CauseThreadsOptions): Promise<void> {
    const threads = new CauseThreads(this.causes, options);
    await threads.drain().finally(() => threads.close());
  }

  report(file: Manifest, reservations: Reservations = {}): CampaignReport {
    const warnings = [...(reservations.warnings ?? []), ...this.broadLines.advice];
    return makeReport({...this.options, ...reservations, warnings, file, tally: this.tally, found: this.causes.found});
  }

  /** For the log: without the causes of runs that wait for their experiment, whose names can change. */
  reportSoFar(file: Manifest): CampaignReport {
    return makeReport({...this.options, file, tally: this.tally, found: {...this.causes.found, waiting: []}});
  }

  /** Adds the campaign to the state, if there is one. Throws InputError. */
  record(file: Manifest): void {
    const {stateFolder, out, accepted, build} = this.options;
    if (stateFolder === undefined) return;
    recordNight(stateFolder, out, {file, accepted, build, tally: this.tally, found: this.causes.found});
  }

  /** The same, when other campaigns can end at this moment. */
  async recordInTurn(file: Manifest): Promise<void> {
    const {stateFolder} = this.options;
    if (stateFolder !== undefined && isRecorded(file)) await inTurnAt(stateFolder, () => this.record(file));
  }
}
