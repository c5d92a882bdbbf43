// explain/bug-report/markdown.ts: the text of a bug report, in the order of etcd's form for issues. All that comes from
// the run stands in code spans and blocks, so none of it can become markup.

import type {GoFrame} from '../../base/go-process.ts';
import type {Experiments} from '../../cluster/probes/experiments/experiment-schema.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {INTERMEDIARIES} from '../../history/through.ts';
import {guaranteeOf, isOnlyExpected, promiseOf} from '../../reports/guarantees.ts';
import type {Story} from '../../reports/story/story.ts';
import {eventLines, lastLinesTitle, rateText} from '../../reports/story/story-text.ts';
import {escapedBytes} from '../script/messages.ts';
import {type Action, PROXY, variableOf} from '../script/script.ts';
import {type Fact, pathText} from './facts.ts';
import type {FailingScript} from './failing-script.ts';
import {listedMoves} from './listed-moves.ts';
import type {Result} from './play-script.ts';
import {factLike} from './wrong-result.ts';

export interface ReportParts {
  readonly finding: Finding;
  readonly story: Story | undefined;
  /** Lines of plain text: the versions, and the flags of the members. */
  readonly environment: readonly string[];
  /** The command that replays the minimal reproduction, and the name of its record. */
  readonly replay: string;
  readonly recordName: string;
  readonly reproduction:
    | {
        readonly script: FailingScript;
        readonly shell: string | undefined;
        readonly testFile: string;
        readonly testCommand: string;
      }
    /** `stack`: of the goroutine that is held. */
    | {readonly experiments: Experiments; readonly stack: readonly GoFrame[]}
    /** Why there are no commands, as a sentence of our own. */
    | {readonly obstacle: string};
}

const VALUE_LENGTH_MAX = 200;
const TITLE_LENGTH_MAX = 100;

const fenceFor = (text: string, least: number): string =>
  '`'.repeat(Math.max(least, ...[...text.matchAll(/`+/g)].map(([run]) => run.length + 1)));

function block(lines: readonly string[], language = 'text'): string {
  const text = lines.join('\n').replaceAll(/[^\P{Cc}\n]/gu, ' ');
  const fence = fenceFor(text, 3);
  return `${fence}${language}\n${text}\n${fence}`;
}

function valueText(value: Plain): string {
  const variable = variableOf(value);
  if (variable !== undefined) return `$${variable.name}`;
  const text = `${value}`;
  const shown = `"${escapedBytes(text.slice(0, VALUE_LENGTH_MAX), /["\\]/g)}"`;
  return text.length > VALUE_LENGTH_MAX ? `${shown}… (${text.length} bytes)` : shown;
}

function factLines(fact: Fact): string[] {
  const {kind, value} = fact;
  const path = pathText(fact);
  if (Array.isArray(value))
    return value.length === 0 ? [`${path}: none`] : [`${path}:`, ...value.map((one) => `  ${valueText(one)}`)];
  if (kind === 'count') return [`number of ${path}: ${value}`];
  if (kind === 'presence') return [`${path}: ${value === true ? 'present' : 'absent'}`];
  const isPlain = (kind === 'number' || kind === 'bool') && variableOf(value) === undefined;
  return [`${path}: ${isPlain ? value : valueText(value)}`];
}

/** `asserted`: the facts that matter. */
function resultLines(result: Result, asserted: readonly Fact[]): string[] {
  if (result.kind === 'skipped') return ['the request could not be sent'];
  if (result.kind !== 'ok') return [result.kind === 'exited' ? result.error : `error: ${result.error}`];
  const lines = asserted.flatMap((fact) => factLike(result, fact) ?? []).flatMap(factLines);
  return lines.length === 0 ? ['no error'] : lines;
}

function subjectOf(action: Action | undefined): string {
  if (action?.do === 'call')
    return `The last request, ${action.rpc} to ${action.member === PROXY ? 'the proxy' : action.member},`;
  return action?.do === 'events' ? 'The watch' : 'The last step';
}

/** etcd's maintainers do not know our model, so the title of a difference from it names what differs. */
export function titleOf(finding: Finding): string {
  const {check, expectation} = finding;
  if (check === 'model' && expectation !== undefined)
    return `Unexpected result in ${expectation.replaceAll(/[^\w/. ]/g, ' ')}`;
  const said = (finding.error ?? finding.brief ?? finding.message).replaceAll(/[\p{Cc}\s]+/gu, ' ');
  return `${guaranteeOf(finding).title}: ${said.length > TITLE_LENGTH_MAX ? `${said.slice(0, TITLE_LENGTH_MAX)}…` : said}`;
}

/** The message follows the first colon that does not end the name of a client or proxy. */
const MESSAGE = new RegExp(`(?<!^(?:${INTERMEDIARIES.join('|')})): (.*)`);

const headingOf = (title: string): string =>
  title.replace(
    MESSAGE,
    (_, said: string) => `: ${[fenceFor(said, 1), said, fenceFor(said, 1)].join(said.includes('`') ? ' ' : '')}`,
  );

/** The events, the whole stack of a panic, and the end of the log. */
function evidenceOf({stack, ...finding}: Finding, story: Story | undefined): string[] {
  // The stack of the model is ours, and says nothing about etcd.
  const panic =
    stack !== undefined && !isIndependent(finding) && story?.lastLines !== undefined ? stack.split('\n') : [];
  return [
    ...(story === undefined ? [] : ['These events led to it:', block(eventLines(story))]),
    ...(panic.length === 0 ? [] : ['The stack:', block(panic.map((line) => line.replace('\t', '    ')))]),
    ...(story?.lastLines === undefined
      ? []
      : [
          `${lastLinesTitle(finding.program ?? 'that member')}:`,
          block([`${story.lastLines.member}:`, ...story.lastLines.lines]),
        ]),
  ];
}

function experimentSteps(experiments: Experiments, stack: readonly GoFrame[]): string[] {
  const steps = ['Do this on a new cluster, one step after the other:', block(listedMoves(experiments))];
  const [hold] = experiments.list.flatMap((one) => one.hold ?? []);
  if (hold === undefined) return steps;
  return [
    'It needs a goroutine that stands still. Put a failpoint or a sleep directly before this line, and let it act only where the steps say HOLD:',
    block([hold.line, ...stack.map(({name, file, line}) => `  ${name}  ${file}:${line}`)]),
    ...steps,
  ];
}

export function markdownReport({finding, story, environment, replay, recordName, reproduction}: ReportParts): string {
  const {rule, source} = guaranteeOf(finding);
  const isPromised = !isOnlyExpected(finding.check) && finding.check !== 'expectation';
  const guarantee = isPromised ? [`${promiseOf(finding.check)}: ${rule} (${source}).`] : [];
  const report = isIndependent(finding) && finding.stack !== undefined ? ['', ...finding.stack.split('\n')] : [];
  const found = [
    'etcdsim has found it in this form:',
    block([finding.message, ...report]),
    ...evidenceOf(finding, story),
  ];
  const replayed = [`The attached \`${recordName}\` repeats the run exactly, with etcdsim:`, block([replay], 'sh')];
  const sections = (happened: readonly string[], expected: readonly string[], steps: readonly string[]): string =>
    `${[
      `# ${headingOf(titleOf(finding))}`,
      ...['## What happened', ...happened, ...found],
      ...['## What was expected', ...expected],
      ...['## How to reproduce it', ...steps, ...replayed],
      ...['## Version and configuration', block(environment)],
    ].join('\n\n')}\n`;
  const promise = isPromised ? guarantee : [`Expected, although etcd does not promise it: ${rule}.`];
  if ('obstacle' in reproduction) {
    const {actions, rate} = story ?? {};
    const often = rate === undefined ? '' : `, which ${rateText(rate)}`;
    return sections([], promise, [
      reproduction.obstacle,
      ...(actions === undefined ? [] : [`These are the steps of the simulated run${often}:`, block(actions)]),
    ]);
  }
  if ('experiments' in reproduction) {
    const {experiments, stack} = reproduction;
    const comments = experiments.list.flatMap(({unexpected}) => unexpected?.what ?? []);
    // The message of such a finding is the comment.
    const happened = ['baseline-outcomes', 'sequential-outcomes'].includes(finding.check)
      ? []
      : comments.map((what) => block([what]));
    return sections(happened, promise, experimentSteps(experiments, stack));
  }
  const {script, shell, testFile, testCommand} = reproduction;
  const {actions, expected, got, failedCount, runCount, needsFixes} = script;
  const asserted = expected.kind === 'ok' ? expected.facts : [];
  const subject = subjectOf(actions.at(-1));
  const model = `etcdsim's model of this release${needsFixes ? ', with its known bugs fixed' : ''}`;
  const rate = failedCount === runCount ? '' : ' They depend on timing, so repeat them.';
  return sections(
    [`${subject} gives:`, block(resultLines(got, asserted))],
    [`${subject} should give what it does on ${model}:`, block(resultLines(expected, asserted)), ...guarantee],
    [
      ...(shell === undefined
        ? ['There is no script for bash, because `etcdctl` and `curl` cannot show this difference.']
        : [
            'Run this with bash, with `etcd` and `etcdctl` on the `PATH`. It exits with 1 if the failure shows, with 0 if it does not, and with 2 if it cannot run.',
            block([shell], 'bash'),
          ]),
      `In the simulation, the steps fail in ${failedCount} of ${runCount} runs.${rate} The attached \`${testFile}\` has them as a test. Put it into \`tests/e2e\` of etcd 3.6 or newer, and run there:`,
      block([testCommand], 'sh'),
    ],
  );
}
