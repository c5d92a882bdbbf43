// explain/explain-served-program.ts: explains a served run in which only the user's program has failed. The record does
// not contain that program, so the run cannot be shrunk, and no experiment can show a cause.

import {join} from 'node:path';
import {writeText} from '../base/host/files.ts';
import type {Finding} from '../history/findings/finding.ts';
import {notesAbout} from '../history/notes.ts';
import type {RunRecord} from '../history/run-record.ts';
import {replayLine, serveLine} from '../reports/reproduce.ts';
import type {Story} from '../reports/story/story.ts';
import {renderStoryPage} from '../reports/story/story-page.ts';
import {programLines} from '../reports/story/story-text.ts';
import {programStory} from './story/program-story.ts';

const WITHOUT_MARK =
  'These are the last events before your program exited. If it notices the problem earlier, let it send the command `fail TEXT` at that moment.';

/** Writes `index.html` to the folder. `place`: the command of etcdsim, and the path of the record. */
export async function explainServedProgram(
  record: RunRecord,
  finding: Finding,
  folder: string,
  place: {readonly program: string; readonly record: string},
): Promise<{readonly story: Story; readonly page: string; readonly lines: readonly string[]}> {
  const {members, timeline, statistics} = record;
  const faults = timeline.filter(({kind}) => kind === 'fault').length;
  const original = {faults, steps: 0, members: members.length, operations: statistics.operationCount};
  const small = {...original, trials: 0, cpuSeconds: 0};
  const story = programStory(record, finding, {originalRun: record, command: replayLine(place), original, small});
  const page = join(folder, 'index.html');
  writeText(page, await renderStoryPage(story, {places: []}));
  const next = [`  open       ${page}`, `  its data   ${serveLine(place)} failure`];
  const hint = notesAbout(timeline, 'mark').length === 0 ? [WITHOUT_MARK] : [];
  return {story, page, lines: [...programLines(story), '', ...hint, ...next]};
}
