// Pages and stories of stored records have the events that those records have only as sentences.

import {readFileSync} from 'node:fs';
import {gunzipSync} from 'node:zlib';
import {expect, test} from 'vitest';
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {eventsOf} from '../../explain/story/events.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {runView} from '../../reports/run/view-model.ts';
import {plain} from '../../reports/story/story.ts';

const opened = (name: string) =>
  decodeRunRecord(gunzipSync(readFileSync(new URL(`../testing/stored/${name}.gz`, import.meta.url))).toString(), name);

test('the page of a case has its steps', () => {
  const {steps} = runView(opened('format-2/case-run.json')).head;
  expect(steps.map(({fromUs, text}) => [fromUs, text])).toEqual([
    [1_226_789, 'kill m1'],
    [8_605_520, 'start m1 (3.7.1)'],
  ]);
});

test('a story names the failpoint', () => {
  const record = opened('format-2/failing-run.json');
  const events = eventsOf({record, finding: record.findings[0], steps: new StepRecording()});
  expect(events.map(({text}) => plain(text))).toContain('the failpoint beforeApplyOneEntryNormal is set on m1');
});
