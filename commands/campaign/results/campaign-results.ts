// commands/campaign/results/campaign-results.ts: what the results of one campaign mean: their totals and causes, judged with the earlier nights and the accept file.
import {existsSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {namesIn} from '../../../base/host/files.ts';
import {CAUSES_FOLDER} from '../../../explain/save-explanation.ts';
import type {CampaignReport} from '../../../reports/campaign-report.ts';
import {CampaignCauses} from '../causes/campaign-causes.ts';
import {type Found, readFound} from '../causes/found.ts';
import type {Manifest} from '../output/manifest.ts';
import type {ResultLine} from '../output/result-line.ts';
import type {LocalFiles} from '../queue/local-files.ts';
import {type CampaignSpec, inTurnsOf, scenariosOf} from '../spec.ts';
import {recordNight} from '../state/record-night.ts';
import {makeReport, type ReportInput} from './make-report.ts';
import {Tally} from './tally.ts';

export interface ResultsOptions
  extends Pick<ReportInput, 'out' | 'program' | 'command' | 'state' | 'accepted' | 'failOn'> {
  readonly spec: CampaignSpec;
  readonly local: LocalFiles;
  /** Where `state` is from. */
  readonly stateFolder: string;
}

export class CampaignResults {
  readonly causes: CampaignCauses;
  readonly tally: Tally;
  private readonly options: ResultsOptions;

  /** Takes the experiments that earlier attempts have left in the folder. Throws InputError. */
  constructor(options: ResultsOptions) {
    const saved = readFound(options.out);
    removeUnfinished(options.out, saved);
    this.options = options;
    this.causes = new CampaignCauses({...options, saved: [saved]});
    this.tally = new Tally(scenariosOf(options.spec), inTurnsOf(options.spec));
  }

  /** The causes that fail the job. */
  get failingCount(): number {
    return this.causes.count(this.options.failOn);
  }

  /** Have runs failed, tonight or before? */
  get expectsFailures(): boolean {
    const {state, accepted} = this.options;
    return state.causes.length + accepted.names.length + this.tally.total('violationCount') > 0;
  }

  add(line: ResultLine): void {
    this.tally.add(line);
    this.causes.add(line);
  }

  report(file: Manifest): CampaignReport {
    return makeReport({...this.options, file, tally: this.tally, found: this.causes.found});
  }

  /** For the log: without the causes of runs that wait for their experiment, whose names can change. */
  reportSoFar(file: Manifest): CampaignReport {
    return makeReport({...this.options, file, tally: this.tally, found: {...this.causes.found, waiting: []}});
  }

  /** Adds it to the state. Throws InputError. */
  record(file: Manifest): void {
    const {stateFolder, accepted} = this.options;
    recordNight(stateFolder, {file, accepted, tally: this.tally, found: this.causes.found});
  }
}

/** An explanation that was killed has claimed the folder of its cause, which the next one needs. */
function removeUnfinished(out: string, saved: Found | undefined): void {
  const folder = join(out, CAUSES_FOLDER);
  const finished = saved?.causes.map(({explanation}) => explanation?.folder) ?? [];
  for (const name of existsSync(folder) ? namesIn(folder) : [])
    if (!finished.includes(`${CAUSES_FOLDER}/${name}`)) rmSync(join(folder, name), {recursive: true, force: true});
}
