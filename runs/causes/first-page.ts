// runs/causes/first-page.ts: gives a cause its page as soon as it is found, from its one failed run. The files lie next
// to the record of that run, so they move with it.

import {dirname, join} from 'node:path';
import {must} from '../../base/assert.ts';
import {writeText} from '../../base/host/files.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {firstStory, observeUntil, type StoryObservers} from '../../explain/first-story.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import {campaignLinks} from '../../explain/repeat/run-folder.ts';
import {endOf} from '../../explain/story/seen.ts';
import {withBlame} from '../../history/findings/component.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {binaryCommandsFor, repeatLine, replayLine, traceLine} from '../../reports/reproduce.ts';
import {renderStoryPage} from '../../reports/story/story-page.ts';
import {eventLines} from '../../reports/story/story-text.ts';
import {type FirstPage, pathInside} from './found.ts';
import {printedNameOf} from './names.ts';

export interface FirstPageOptions {
  /** Of the cause. */
  readonly name: string;
  readonly out: string;
  readonly program: string;
  /** The path of the run's record. */
  readonly path: string;
  /** Commands need a record in which this failure is the main one, and which has `blamed`. */
  readonly needsOwnRecord: boolean;
  readonly blamed: RunRecord['blamed'];
}

/** One run often has several causes, such as leaks, whose stories all end with the run. */
let last: {readonly key: string; readonly observers: StoryObservers} | undefined;

function observersOf(record: RunRecord, finding: Finding, path: string): StoryObservers {
  const key = `${record.digest} ${endOf({record, finding})}`;
  if (last?.key !== key) last = {key, observers: observeUntil(record, finding, path)};
  return last.observers;
}

/** `record`: with the failure of the cause as its main finding. Throws InputError. */
export async function writeFirstPage(record: RunRecord, options: FirstPageOptions): Promise<FirstPage> {
  const {name, out, program, path, needsOwnRecord, blamed} = options;
  const finding = must(mainFinding(record), 'the run has failed');
  const stem = join(dirname(path), printedNameOf(name));
  const place = {program, record: needsOwnRecord ? `${stem}.json` : path};
  const observed = observersOf(record, finding, path);
  const story = firstStory(record, withBlame(finding, blamed), observed, repeatLine(record, place));
  if (needsOwnRecord) writeText(place.record, encodeRunRecord(withCommit({...record, ...(blamed && {blamed})})));
  const replay = replayLine(place);
  const places = [{label: 'record of the run', href: RECORD_FILE}, ...campaignLinks(dirname(path))];
  const links = {replay, places, trace: traceLine(place), ...binaryCommandsFor(record, place)};
  writeText(`${stem}.html`, await renderStoryPage(story, links));
  return {
    page: pathInside(out, `${stem}.html`),
    record: pathInside(out, place.record),
    lead: story.lead,
    events: eventLines(story),
  };
}
