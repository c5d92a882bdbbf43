// tools/log-signatures/runs.ts: the runs from which signatures are made.

import {releasesIn} from '../../library/file/release-range.ts';
import {namedCase, runCaseFile} from '../../library/file/run-file.ts';
import {EtcdError} from '../../library/run/etcd-error.ts';
import {caseOf, knownBug} from '../../runs/shipped-cases.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {Complaint} from './phrases.ts';

export interface BugRun {
  readonly complaints: readonly Complaint[];
  readonly exitsOn: string | undefined;
}

/** What members and clients say in the case of a known bug. The model quotes etcd, and has the releases that no binary here has. */
async function runOn(id: string, release: string): Promise<BugRun> {
  const complaints: Complaint[] = [];
  const onFailure = (failure: unknown): void => {
    if (failure instanceof EtcdError) complaints.push({text: failure.message, isFatal: false, isReceived: true});
  };
  const {timeline} = await runCaseFile(caseOf(id), {
    seed: undefined,
    release,
    overrides: [],
    onFailure,
  });
  const running = new Map<string, string>();
  let exiting: string | undefined;
  for (const event of timeline) {
    if (event.kind === 'start') running.set(event.member, event.release ?? '');
    if (event.kind !== 'stop' || event.lastWords === undefined) continue;
    complaints.push({text: event.lastWords, isFatal: true});
    exiting = running.get(event.member);
  }
  const isLater = exiting !== undefined && !releasesIn(knownBug(id).releases, id).includes(exiting);
  return {complaints, exitsOn: isLater ? minorOf(exiting ?? '') : undefined};
}

/** On the newest affected patch of each minor, because messages change. */
export async function runOfBug(id: string): Promise<BugRun> {
  const {brokenIn = knownBug(id).releases} = (await namedCase(caseOf(id))).options;
  const releases = releasesIn(brokenIn, id);
  const byMinor = new Map(releases.map((release) => [minorOf(release), release]));
  const runs: BugRun[] = [];
  for (const release of byMinor.values()) runs.push(await runOn(id, release));
  return {
    complaints: runs.flatMap(({complaints}) => complaints),
    exitsOn: runs.findLast((one) => one.exitsOn)?.exitsOn,
  };
}
