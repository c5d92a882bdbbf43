// explain/bug-report/bug-report.ts: the minimal reproduction of a failure as a report for etcd's maintainers: Markdown
// with commands, and a Go test. If neither can show the failure, the report says why and gives the replay.

import {Transcript} from '../../cluster/control/members/transcript.ts';
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {EXPERIMENTS} from '../../cluster/probes/experiments/experiment-schema.ts';
import {heldStacksOf} from '../../cluster/probes/experiments/line-traps.ts';
import {clientOf, type VirtualEngine, virtualEngineOf} from '../../history/engine.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import {isRace} from '../../history/findings/data-race.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {namesOfReleases} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {counted, listed} from '../../reports/format.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import {replayLine} from '../../reports/reproduce.ts';
import type {Story} from '../../reports/story/story.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {withRate} from '../binary-story.ts';
import {playRecord} from '../repeat/repeat-record.ts';
import {withShownFrames} from '../story/go-stack.ts';
import type {Seen} from '../story/seen.ts';
import {storyOf} from '../story/tell.ts';
import {needsIntermediary, throughLines} from '../story/through.ts';
import {faultWords} from '../story/words.ts';
import {failingScript} from './failing-script.ts';
import {goName} from './go-literal.ts';
import {goTest} from './go-test.ts';
import {markdownReport, titleOf} from './markdown.ts';
import {memberFlags, tlsLines} from './member-flags.ts';
import {shellScript} from './shell-script.ts';

/** Each trial executes all of them several times. */
const CALLS_MAX = 2_000;
/** With so many runs, a test that fails in one of four rarely passes. */
const TEST_COUNT = 20;

export interface BugReport {
  readonly title: string;
  readonly markdown: string;
  /** Absent: `obstacle` says why. */
  readonly test?: {readonly file: string; readonly text: string; readonly command: string};
  readonly obstacle?: string;
}

/** `record`: a run that this version repeats. `recordName`: its file, as the reader gets it. Throws InputError. */
export function bugReportOf(record: RunRecord, finding: Finding, recordName: string): BugReport {
  const [steps, transcript] = [new StepRecording(), new Transcript()];
  // The steps of a long run do not fit into memory.
  const isWhole = record.excerpt === undefined;
  if (isWhole) playRecord(record, recordName, {transcript});
  // On the model, both listen to the clients' connections in the same place.
  if (isWhole) playRecord(record, recordName, {steps});
  const story = isWhole ? storyIn({record, steps, finding}, transcript) : undefined;
  const engine = virtualEngineOf(record);
  const title = titleOf(finding);
  const environment = environmentOf(record, transcript, engine);
  const parts = {
    finding,
    story,
    environment,
    recordName,
    replay: replayLine({program: 'etcdsim', record: recordName}),
  };
  const {experiments} = record.scenario === EXPERIMENTS ? parseRecordedPlan(record.plan, recordName) : {};
  if (experiments !== undefined) {
    const [stack = []] = heldStacksOf(record);
    const obstacle = 'There is no Go test, because the report lists the steps of an experiment.';
    return {title, obstacle, markdown: markdownReport({...parts, reproduction: {experiments, stack}})};
  }
  const known = obstacleIn(record, transcript, finding);
  const script = known === undefined ? failingScript(record, transcript, finding) : undefined;
  if (script === undefined) {
    const obstacle = `There are no commands and no Go test, because ${known ?? whyNoScriptFails(record, finding)}.`;
    return {title, obstacle, markdown: markdownReport({...parts, reproduction: {obstacle}})};
  }
  const suffix = record.digest.slice(0, 8).toUpperCase();
  const words = finding.rule.replaceAll(/\W/g, '_');
  const name = `Test${goName(words)}${suffix}`;
  const comment = [
    `${name} was written by etcdsim for this failure: ${guaranteeOf(finding).title}.`,
    '',
    ...environment,
  ];
  const count = script.failedCount === script.runCount ? '' : ` -count ${TEST_COUNT} -failfast`;
  const test = {
    file: `${words}_${suffix.toLowerCase()}_test.go`,
    text: goTest(script, {name, suffix, comment, engine}),
    command: `go test -run ${name}${count} .`,
  };
  const reproduction = {script, shell: shellScript(script, engine), testFile: test.file, testCommand: test.command};
  return {title, test, markdown: markdownReport({...parts, reproduction})};
}

function storyIn(seen: Seen, transcript: Transcript): Story {
  const {record} = seen;
  const size = {faults: 0, steps: 0, members: record.members.length, operations: record.statistics.operationCount};
  const story = storyOf(seen, {
    cause: {kind: 'undecided', certainty: 'unknown'},
    variants: [],
    harmsClients: true,
    originalRun: record,
    needed: {flags: {}, steps: false},
    command: '',
    transcript,
    original: size,
    small: {...size, trials: 0, cpuSeconds: 0},
  });
  return withRate({...story, events: withShownFrames(story.events)}, record.rate);
}

function environmentOf(record: RunRecord, {starts}: Transcript, engine: VirtualEngine): string[] {
  const {releases, overrides, plant, members, codeVersion} = record;
  const versions = namesOfReleases(releases, overrides).join(', ');
  const flags = starts.map(({spec}) => {
    const {args, variables} = memberFlags(spec, engine);
    return [...Object.entries(variables).map(([name, text]) => `${name}=${text}`), ...args].join(' ') || 'none';
  });
  return [
    `etcd: ${engine.program === 'binary' ? versions : `etcdsim's model of ${versions}, and no real build`}`,
    ...(plant === undefined ? [] : [`deliberate defect of etcdsim: ${plant}`]),
    `cluster: ${counted(members.length, 'member')}`,
    ...[...new Set(flags)].map((line) => `flags: ${line}`),
    ...throughLines(record),
    ...tlsLinesOf(record),
    `etcdsim: ${codeVersion}`,
  ];
}

const tlsLinesOf = (record: RunRecord): string[] =>
  record.plan['tls'] === undefined ? [] : tlsLines(record, parseRecordedPlan(record.plan, 'the record'));

/** What no script has, whatever the failure needs. */
function obstacleIn(record: RunRecord, {starts, calls}: Transcript, finding: Finding): string | undefined {
  if (finding.check === 'program' && clientOf(virtualEngineOf(record)) !== undefined)
    return 'it is your program that has failed';
  if (isRace(finding)) return 'a data race shows in no response';
  if (checkNamed(finding.check).needs === 'functions')
    return 'they compare only responses, and this failure needs a look at the process';
  if (finding.check === 'tls') return 'it needs certificates, which only the replay makes';
  if (record.through === 'clientv3' && needsIntermediary(finding))
    return 'they send plain gRPC, and this failure needs the Go client. In the steps below, an application makes each request with the matching method of clientv3';
  if (record.excerpt !== undefined || calls.filter(({host}) => host !== 'status').length > CALLS_MAX)
    return 'the run has too many requests';
  if (new Set(starts.map(({spec}) => spec.release)).size > 1) return 'the members run more than one release';
  if (record.releases.some(isV2Only)) return 'this release has only the v2 API';
  if (record.earlier !== undefined || starts.some(({spec}) => spec.forceNewCluster || spec.isOther === true))
    return 'the run restores a cluster, or has a second one';
  const names = [...record.members, ...starts.flatMap(({spec}) => spec.initialCluster.map(({name}) => name))];
  // They become names of variables and files.
  return names.every((name) => /^[a-z][a-z\d]*$/i.test(name))
    ? undefined
    : 'its members have other names than m1, m2 and so on';
}

function whyNoScriptFails({timeline}: RunRecord, {atUs: foundUs = Number.POSITIVE_INFINITY}: Finding): string {
  const kinds = timeline
    .filter(({atUs}) => atUs <= foundUs)
    .flatMap((one) => (one.kind === 'fault' ? [one.fault] : one.kind === 'stop' ? [one.how] : []))
    .filter((kind) => !['kill', 'stop', 'panic'].includes(kind));
  return kinds.length === 0
    ? 'its requests do not fail if they are sent one after the other: the failure needs exact timing, or shows only inside a member or in its files'
    : `they cover only requests, changes of members, kills and restarts, and this failure does not show without its other faults (${listed([...new Set(kinds)].map(faultWords))})`;
}
