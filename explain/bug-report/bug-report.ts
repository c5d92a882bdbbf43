// explain/bug-report/bug-report.ts: a failure for etcd's maintainers: a script for bash and a Go test, which are two renderings of
// one list of steps, and the parts of an issue. If no steps can show the failure, the issue says why and gives the replay.

import {fingerprintOf} from '../../base/host/fingerprint.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {namedFileWith} from '../../cluster/engines/binary/build-file.ts';
import {checkoutOf} from '../../cluster/engines/binary/driver/etcd-checkout.ts';
import {EXPERIMENTS} from '../../cluster/probes/experiments/experiment-schema.ts';
import {heldStacksOf} from '../../cluster/probes/experiments/line-traps.ts';
import {type VirtualEngine, virtualEngineOf} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Build, namesOfReleases} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {counted} from '../../reports/format.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import type {Story} from '../../reports/story/story.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {withRate} from '../binary-story.ts';
import {observeUntil, type StoryObservers, storyObservers} from '../first-story.ts';
import {playRecord} from '../repeat/repeat-record.ts';
import {type Action, clientIn, type Start} from '../script/script.ts';
import {withShownFrames} from '../story/go-stack.ts';
import type {Seen} from '../story/seen.ts';
import {storyOf} from '../story/tell.ts';
import {throughLines} from '../story/through.ts';
import {answerRace} from './answer-race.ts';
import {ACTIONS_MAX} from './candidates.ts';
import {actionsOf, dependsOnTiming, type FailingScript, failingScript} from './failing-script.ts';
import {goName} from './go-literal.ts';
import {MAIN_FILE, mainWithClient, PLAIN_MAIN} from './go-package.ts';
import {goScript} from './go-script.ts';
import {goTest} from './go-test.ts';
import {leftDataScript} from './left-data.ts';
import {type ReportParts, titleOf} from './markdown.ts';
import {memberFlags, programsOf, tlsLines} from './member-flags.ts';
import {obstacleIn, otherFaultsIn, whyNoScriptFails} from './obstacles.ts';
import {outlineOf} from './outline.ts';
import {raceScript} from './race-script.ts';
import {scriptFile} from './script-file.ts';
import {shellScript} from './shell-script.ts';
import {type StallPatch, stallPatch} from './stall-patch.ts';
import {type Stall, stallLines, stallsAt} from './stalls.ts';
import {tlsScript} from './tls-script.ts';

/** All other faults change when things happen, or restart a member, so chance and a kill can stand in for them. */
const FAULTS_OF_DAMAGE = ['fsync-error', 'disk-full', 'bad-sectors', 'disk-error', 'ignored-directory-fsync', 'clock'];
/** With so many runs, a test that fails in one of four rarely passes. */
const TEST_COUNT = 20;

export interface BugReport {
  readonly title: string;
  readonly parts: ReportParts;
  /** `builds`: by their names on the PATH; none if the run has used the model. Absent: `obstacle` says why. */
  readonly script?: {
    readonly text: string;
    readonly isHeavy: boolean;
    /** Its steps in one sentence. */
    readonly outline?: string | undefined;
    /** It compiles in a checkout of etcd. `own`: what it tests is that source, and not only the program. */
    readonly source?: 'any' | 'own';
    readonly builds: Readonly<Record<string, Build>>;
  };
  /** Absent: `obstacle` says why. */
  readonly test?: {
    readonly file: string;
    readonly text: string;
    readonly command: string;
    /** The content of MAIN_FILE, if the test needs one of its own. */
    readonly main?: string;
  };
  readonly obstacle?: string;
  /** For a race: the report to use if this script does not show it. It also has a patch that adds a sleep to etcd. */
  readonly withStall?: BugReport;
  readonly patch?: string;
}

/** `record`: a run that this version repeats. `recordName`: its file, as the reader gets it. Throws InputError. */
export function bugReportOf(record: RunRecord, finding: Finding, recordName: string): BugReport {
  const engine = virtualEngineOf(record);
  // The steps of a long run do not fit into memory.
  const isWhole = record.excerpt === undefined;
  const {steps, transcript} = isWhole ? observed(record, finding, recordName) : storyObservers();
  const story = isWhole ? storyIn({record, steps, finding}, transcript) : undefined;
  const title = titleOf(finding);
  const stalls = stallsAt(record, finding);
  const parts = {
    finding,
    story,
    stalls: stallLines(stalls),
    versions: versionsOf(record, engine),
    configuration: configurationOf(record, transcript.starts, engine),
    recordName,
  };
  const {experiments} = record.scenario === EXPERIMENTS ? parseRecordedPlan(record.plan, recordName) : {};
  if (experiments !== undefined) {
    const [stack = []] = heldStacksOf(record);
    const obstacle = 'There is no script and no Go test, because the report lists the steps of an experiment.';
    return {title, obstacle, parts: {...parts, reproduction: {experiments, stack}}};
  }
  const known = finding.check === 'tls' ? undefined : obstacleIn(record, transcript, finding);
  const script = known === undefined ? stepsOf(record, transcript, finding) : undefined;
  if (script === undefined) {
    const obstacle = `There is no script and no Go test, because ${known ?? whyNoScriptFails(record, transcript, finding)}.`;
    return {title, obstacle, parts: {...parts, reproduction: {obstacle}}};
  }
  const comment = [`this failure: ${guaranteeOf(finding).title}.`, '', ...parts.versions];
  const test = testOf(script, {record, finding, comment});
  const shell =
    shellScript(script, engine) ?? goScript(script, {[test.file]: test.text, [MAIN_FILE]: test.main ?? PLAIN_MAIN});
  const starts = script.actions.flatMap((action) => (action.do === 'start' ? action.starts : []));
  const builds = buildsOf(script.actions, engine);
  const isHeavy = script.actions.some((action) => action.do === 'load');
  const source = test.main === undefined ? 'any' : 'own';
  const outline = outlineOf(script, starts[0] === undefined ? [] : memberFlags(starts[0].spec, engine).args);
  const reportWith = (patch?: StallPatch): BugReport => {
    const reproduction = {script, outline, shell, patch, testFile: test.file, testCommand: test.command};
    return {
      title,
      test,
      parts: {...parts, configuration: configurationOf(record, starts, engine, script), reproduction},
      script: {
        text: scriptFile(shell, comment),
        isHeavy,
        outline,
        ...(shell.compilation.length > 0 && {source}),
        builds,
      },
      ...(patch && {patch: patch.text}),
    };
  };
  const patch = isHeavy ? patchFor(stalls, builds['etcd']) : undefined;
  return {...reportWith(), ...(patch && {withStall: reportWith(patch)})};
}

function observed(record: RunRecord, finding: Finding, place: string): StoryObservers {
  if (virtualEngineOf(record).program === 'binary') return observeUntil(record, finding, place);
  const {steps, transcript} = storyObservers();
  // On the model, both listen to the clients' connections in the same place.
  playRecord(record, place, {transcript});
  playRecord(record, place, {steps});
  return {steps, transcript};
}

function patchFor(stalls: readonly Stall[], build: Build | undefined): StallPatch | undefined {
  const file = build && namedFileWith(build.sha256, build.file);
  const checkout = file === undefined ? undefined : checkoutOf(file);
  return checkout === undefined ? undefined : stallPatch(stalls, checkout);
}

function stepsOf(record: RunRecord, transcript: Transcript, finding: Finding): FailingScript | undefined {
  if (finding.check === 'tls') {
    const {tls} = parseRecordedPlan(record.plan, 'the record');
    return tls && tlsScript(tls, transcript, finding);
  }
  const inSequence = failingScript(record, transcript, finding);
  if (inSequence !== undefined || virtualEngineOf(record).program === 'model') return inSequence;
  const onLeftData = leftDataScript(record, transcript, finding);
  if (onLeftData !== undefined) return onLeftData;
  const actions = actionsOf(record, transcript, finding, finding.atUs ?? Number.POSITIVE_INFINITY);
  const isRace = !otherFaultsIn(record, finding).some((kind) => FAULTS_OF_DAMAGE.includes(kind));
  const race = isRace ? (raceScript(actions, transcript, finding) ?? answerRace(actions, record, finding)) : undefined;
  return race !== undefined && race.actions.length <= ACTIONS_MAX ? race : undefined;
}

interface Subject {
  readonly record: RunRecord;
  readonly finding: Finding;
  /** Its first line ends a sentence. */
  readonly comment: readonly string[];
}

function testOf(
  script: FailingScript,
  {record, finding, comment: [what, ...more]}: Subject,
): NonNullable<BugReport['test']> {
  const suffix = fingerprintOf([record.digest, finding.rule]).slice(0, 8).toUpperCase();
  const words = finding.rule.replaceAll(/\W/g, '_');
  const name = `Test${goName(words)}${suffix}`;
  const comment = [`${name} was written by etcdsim for ${what}`, ...more];
  const count = dependsOnTiming(script) ? ` -count ${TEST_COUNT} -failfast` : '';
  const engine = virtualEngineOf(record);
  const client = clientIn(script.actions);
  const features = buildsOf(script.actions, engine)['etcd']?.driver?.features ?? [];
  return {
    file: `${words}_${suffix.toLowerCase()}_test.go`,
    text: goTest(script, {name, suffix, comment, engine}),
    command: `go test -run ${name}${count} .`,
    ...(client && {main: mainWithClient(client.through, features)}),
  };
}

function buildsOf(actions: readonly Action[], engine: VirtualEngine): Record<string, Build> {
  const entries = [...programsOf(actions)].flatMap(([release, program]) => {
    const build = engine.program === 'binary' ? engine.binaries[release] : undefined;
    return build === undefined ? [] : [[program, build] as const];
  });
  return Object.fromEntries(entries);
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

function versionsOf({releases, overrides, plant, codeVersion}: RunRecord, engine: VirtualEngine): string[] {
  const versions = namesOfReleases(releases, overrides).join(', ');
  return [
    `etcd: ${engine.program === 'binary' ? versions : `etcdsim's model of ${versions}, and no real build`}`,
    ...(plant === undefined ? [] : [`deliberate defect of etcdsim: ${plant}`]),
    `etcdsim: ${codeVersion}`,
  ];
}

/** With a script, it is that of the script, which needs less than the run had. */
function configurationOf(
  record: RunRecord,
  starts: readonly Start[],
  engine: VirtualEngine,
  script?: FailingScript,
): string[] {
  const flags = starts.map(({spec}) => {
    const {args, variables} = memberFlags(spec, engine);
    return [...Object.entries(variables).map(([name, text]) => `${name}=${text}`), ...args].join(' ') || 'none';
  });
  const memberCount = script === undefined ? record.members.length : new Set(starts.map(({member}) => member)).size;
  return [
    `cluster: ${counted(memberCount, 'member')}`,
    ...[...new Set(flags)].map((line) => `flags: ${line}`),
    ...((script?.actions.some((action) => action.do === 'start-proxy') ?? true) ? throughLines(record) : []),
    ...(script === undefined || script.actions[0]?.do === 'secure' ? tlsLinesOf(record) : []),
  ];
}

const tlsLinesOf = (record: RunRecord): string[] =>
  record.plan['tls'] === undefined ? [] : tlsLines(record, parseRecordedPlan(record.plan, 'the record'));
