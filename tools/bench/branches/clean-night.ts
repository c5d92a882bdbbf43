// tools/bench/branches/clean-night.ts: the default night on the clean build, and which of its runs have executed each branch and call.
import {rmSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import type {Decision} from '../../../cluster/engines/binary/branches/decision.ts';
import {decisionsOfAll} from '../../../cluster/engines/binary/branches/decisions.ts';
import {tablesOf} from '../../../cluster/engines/binary/etcd-functions.ts';
import {findBuilds} from '../../../cluster/engines/binary/find-builds.ts';
import type {Identity} from '../../../history/findings/same-failure.ts';
import type {Build} from '../../../history/overrides.ts';
import {readManifest} from '../../../runs/output/manifest.ts';
import {RESULTS_FILE, type ResultLine, readLines} from '../../../runs/output/result-line.ts';
import {buildWithDecisions} from '../../../runs/results/branches.ts';
import type {CampaignSpec} from '../../../runs/spec.ts';
import {ROOT} from '../../source-files.ts';
import {resultsOf, startCommand} from '../bugs/watched-campaign.ts';

export interface CleanNight {
  readonly spec: CampaignSpec;
  readonly build: Build;
  readonly lines: readonly ResultLine[];
  /** All that the build has, also those that no run has reached. */
  readonly decisions: readonly Decision[];
}

export interface NightOptions {
  readonly binary: string;
  readonly seconds: number;
  /** It chooses the seeds. */
  readonly id: string;
  readonly out: string;
}

/** A finished night with these options is used again. Throws InputError. */
export async function cleanNight({binary, seconds, id, out}: NightOptions): Promise<CleanNight> {
  const [given] = Object.values(findBuilds([{path: binary, place: `--binary ${binary}`}]));
  const folder = join(out, 'night');
  const {spec: earlier, ended} = readManifest(folder) ?? {};
  const fits = earlier?.id === id && earlier.limits.timeMs === seconds * 1_000 && ended === 'time';
  if (fits && buildWithDecisions(earlier)?.sha256 === given?.sha256) {
    console.error(`The night in ${folder} is used again. Remove ${out} after a change to etcdsim.`);
  } else {
    rmSync(out, {recursive: true, force: true});
    const limits = ['--time', `${seconds}s`, '--stop-after', '1000'];
    const words = ['campaign', '--binary', binary, '--id', id, ...limits, '--state', join(out, 'state')];
    await resultsOf(startCommand(ROOT, words, folder));
  }
  const {spec} = must(readManifest(folder), 'the night has begun');
  const lines: ResultLine[] = [];
  for await (const {line} of readLines(join(folder, RESULTS_FILE))) if (line !== undefined) lines.push(line);
  const build = buildWithDecisions(spec);
  if (build === undefined || lines.every(({decisions}) => decisions === undefined))
    throw new InputError(
      `the night has noted no branch; give a binary of 3.5 or later for x86-64, and at least --cpu 60`,
    );
  return {spec, build, lines, decisions: decisionsOfAll(tablesOf(build))};
}

/** What the clean build has shown, and a mutant therefore gets no credit for. */
export const findingsOfNight = ({lines}: Pick<CleanNight, 'lines'>): Identity[] =>
  lines.flatMap(({findings = [], differences = []}) => [...findings, ...differences]);
