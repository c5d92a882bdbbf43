// explain/bug-report/markdown.ts: the text of a bug report, in the order of etcd's form for issues. What is long is folded,
// so that it fits on a screen. All that comes from the run stands in code spans and blocks, so none of it can become markup.

import type {GoFrame} from '../../base/go-process.ts';
import type {Experiments} from '../../cluster/probes/experiments/experiment-schema.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {severityOf} from '../../history/findings/severity.ts';
import {INTERMEDIARIES} from '../../history/through.ts';
import {type Confirmation, confirmationText} from '../../reports/confirmation.ts';
import {listed} from '../../reports/format.ts';
import {guaranteeOf, isOnlyExpected, promiseOf} from '../../reports/guarantees.ts';
import {replayLine} from '../../reports/reproduce.ts';
import type {Story} from '../../reports/story/story.ts';
import {eventLines, lastLinesTitle, rateText} from '../../reports/story/story-text.ts';
import {wrapped} from '../../reports/wrap.ts';
import {escapedBytes} from '../script/messages.ts';
import {type Action, clientIn, PROXY, variableOf} from '../script/script.ts';
import {SOURCE_VARIABLE} from './checkout-lines.ts';
import {type Fact, pathText} from './facts.ts';
import type {FailingScript} from './failing-script.ts';
import {MAIN_FILE} from './go-package.ts';
import {listedMoves} from './listed-moves.ts';
import type {Result} from './play-script.ts';
import {programsNeededBy, SCRIPT_FILE} from './script-file.ts';
import type {ShellScript} from './shell-script.ts';
import {PATCH_FILE, type StallPatch} from './stall-patch.ts';
import {factLike} from './ties.ts';

export interface ReportParts {
  readonly finding: Finding;
  readonly story: Story | undefined;
  /** All three are lines of plain text. */
  readonly stalls: readonly string[];
  readonly versions: readonly string[];
  readonly configuration: readonly string[];
  readonly recordName: string;
  readonly reproduction:
    | {
        readonly script: FailingScript;
        /** Its steps in one sentence. */
        readonly outline: string | undefined;
        readonly shell: ShellScript;
        readonly patch: StallPatch | undefined;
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
/** A message that begins like the title only repeats it. */
const SAME_BEGINNING_LENGTH = 24;
/** A longer block is folded. */
const LINES_SHOWN_MAX = 20;

const fenceFor = (text: string, least: number): string =>
  '`'.repeat(Math.max(least, ...[...text.matchAll(/`+/g)].map(([run]) => run.length + 1)));

function block(lines: readonly string[], language = 'text'): string {
  const text = lines.join('\n').replaceAll(/[^\P{Cc}\n\t]/gu, ' ');
  const fence = fenceFor(text, 3);
  return `${fence}${language}\n${text}\n${fence}`;
}

/** `summary`: words of our own. */
const folded = (summary: string, lines: readonly string[], language?: string): string =>
  `<details><summary>${summary}</summary>\n\n${block(lines, language)}\n\n</details>`;

const foldedIfLong = (summary: string, lines: readonly string[], language?: string): string =>
  lines.length > LINES_SHOWN_MAX ? folded(summary, lines, language) : block(lines, language);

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
  if (result.kind !== 'ok') {
    const {kind, error, httpStatus} = result;
    return [kind === 'exited' ? error : `${httpStatus === undefined ? 'error:' : `HTTP ${httpStatus}`} ${error}`];
  }
  const lines = asserted.flatMap((fact) => factLike(result, fact) ?? []).flatMap(factLines);
  return lines.length === 0 ? ['no error'] : lines;
}

const span = (text: string): string => [fenceFor(text, 1), text, fenceFor(text, 1)].join(text.includes('`') ? ' ' : '');

function subjectOf(actions: readonly Action[]): string {
  const action = actions.at(-1);
  if (action?.do !== 'call' && action?.do !== 'http') return action?.do === 'events' ? 'The watch' : 'The last step';
  const to = action.member === PROXY ? (clientIn(actions) ? 'the Go client' : 'the proxy') : action.member;
  if (action.do === 'call') return `The last request, ${action.rpc} to ${to},`;
  const headers = Object.keys(action.headers).map(span);
  const withHeaders = headers.length === 0 ? '' : ` with the header${headers.length > 1 ? 's' : ''} ${listed(headers)}`;
  return `The last request, ${span(`${action.method} ${action.path}`)} to ${to}${withHeaders},`;
}

/** etcd's maintainers do not know our model, so the title of a difference from it names what differs. */
export function titleOf(finding: Finding): string {
  const {check, expectation} = finding;
  if (check === 'model' && expectation !== undefined)
    return `Unexpected result in ${expectation.replaceAll(/[^\w/. ]/g, ' ')}`;
  const said = (finding.error ?? finding.brief ?? finding.message).replaceAll(/[\p{Cc}\s]+/gu, ' ');
  const {title} = guaranteeOf(finding);
  if (said.toLowerCase().startsWith(title.toLowerCase().slice(0, SAME_BEGINNING_LENGTH))) return title;
  if (finding.error === undefined && said.length > TITLE_LENGTH_MAX) return title;
  return `${title}: ${said.length > TITLE_LENGTH_MAX ? `${said.slice(0, TITLE_LENGTH_MAX)}…` : said}`;
}

/** The message follows the first colon that does not end the name of a client or proxy. */
const MESSAGE = new RegExp(`(?<!^(?:${INTERMEDIARIES.join('|')})): (.*)`);

const headingOf = (title: string): string => title.replace(MESSAGE, (_, said: string) => `: ${span(said)}`);

/** Whom etcd's security policy and its THREAT_MODEL.md want to be told. */
export function securityText(finding: Finding): string {
  return severityOf(finding) === 'security'
    ? "This belongs to etcd's security contact, and into no public issue: it may need no accepted certificate, or exceed the caller's permissions."
    : "This need not go to etcd's security contact: no caller was seen to get past TLS or past its permissions.";
}

/** The whole stack of a panic, and the end of the log. */
function logOutputOf({stack, ...finding}: Finding, story: Story | undefined, hasLog: boolean): string[] {
  const {lastLines} = story ?? {};
  // The stack of the model is ours, and says nothing about etcd.
  const frames = isIndependent(finding) || lastLines !== undefined ? (stack?.split('\n') ?? []) : [];
  return [
    ...(frames.length === 0
      ? []
      : [
          folded(
            'The stack',
            frames.map((line) => line.replace('\t', '    ')),
          ),
        ]),
    ...(lastLines === undefined || !hasLog
      ? []
      : [folded(lastLinesTitle(finding.program ?? 'that member'), [`${lastLines.member}:`, ...lastLines.lines])]),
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

/** The paragraphs that depend on the kind of reproduction. */
interface Answers {
  readonly happened: readonly string[];
  readonly expected: readonly string[];
  readonly steps: readonly string[];
}

function answersOf({finding, story, reproduction}: ReportParts, confirmation: Confirmation): Answers {
  const found = block([finding.message]);
  if ('script' in reproduction) {
    const {happened, ...rest} = answersOfScript(reproduction, confirmation);
    const {outline} = reproduction;
    return {...rest, happened: [...(outline === undefined ? [] : [block(wrapped(outline))]), ...happened]};
  }
  if ('experiments' in reproduction) {
    const {experiments, stack} = reproduction;
    const comments = experiments.list.flatMap(({unexpected}) => unexpected?.what ?? []);
    // The message of such a finding is the comment.
    const isSaid = ['baseline-outcomes', 'sequential-outcomes'].includes(finding.check);
    const happened = [...(isSaid ? [] : comments.map((what) => block([what]))), found];
    return {happened, expected: [], steps: experimentSteps(experiments, stack)};
  }
  const {actions, rate} = story ?? {};
  const often = rate === undefined ? '' : `, which ${rateText(rate)}`;
  const listedSteps =
    actions === undefined
      ? []
      : [`These are the steps of the simulated run${often}:`, foldedIfLong('The steps', actions)];
  return {happened: [found], expected: [], steps: [reproduction.obstacle, ...listedSteps]};
}

function basisOf({actions, rate, isUntied}: FailingScript): string {
  const doubt = isUntied === true ? ' They end at the first wrong response, which may be another failure.' : '';
  if (rate !== undefined)
    return `In the simulation, these steps fail in ${rate.failedCount} of ${rate.runCount} runs.${doubt}`;
  if (actions[0]?.do === 'secure') return 'It makes new certificates, and sends only the request that has failed.';
  return actions.some((action) => action.do === 'unpack')
    ? 'It contains the data directory as the faults of the simulated run have left it, so it cannot show a fix of how those files are written.'
    : 'This is a race. The simulation has forced it; these steps leave it to chance, and repeat it.';
}

function patchParagraphs({text, failpoint, ms}: StallPatch): string[] {
  const instead = `A build with failpoints needs no patch: set \`GOFAIL_FAILPOINTS='${failpoint}=sleep(${ms})'\`.`;
  return [
    `If repetition alone does not show it, apply \`${PATCH_FILE}\`, which only adds a sleep. Then build etcd as usual, and run the script or the test with that build.`,
    block(text.trimEnd().split('\n'), 'diff'),
    ...(failpoint === undefined ? [] : [instead]),
  ];
}

function answersOfScript(
  {script, shell, patch, testFile, testCommand}: Extract<ReportParts['reproduction'], {script: unknown}>,
  confirmation: Confirmation,
): Answers {
  const {actions, expected, got, needsFixes, sign} = script;
  const asserted = expected.kind === 'ok' ? expected.facts : [];
  const subject = subjectOf(actions);
  const model = `etcdsim's model of this release${needsFixes ? ', with its known bugs fixed' : ''}`;
  const simulated = basisOf(script);
  const source =
    shell.compilation.length > 0 ? ` It compiles in the checkout of that etcd, or in \`$${SOURCE_VARIABLE}\`.` : '';
  const place =
    clientIn(actions) === undefined
      ? 'Put it into `tests/e2e`'
      : `The application in \`${MAIN_FILE}\` makes each of its requests with clientv3. Put both files into a new folder in \`tests\``;
  const steps = [
    `Run \`bash ${SCRIPT_FILE}\` with ${listed(programsNeededBy(shell).map(span))} on the \`PATH\`.${source} It exits with 1 if the failure shows, with 0 if not, and with 2 if it could not try. ${simulated}`,
    foldedIfLong('Its steps', shell.steps, shell.isOfTest ? 'go' : 'bash'),
    ...(patch === undefined ? [] : patchParagraphs(patch)),
    block([`${confirmationText(confirmation)}.`]),
    `\`${testFile}\` has the steps as a test. ${place} of etcd 3.6 or newer, and run \`${testCommand}\` there.`,
  ];
  if (got.kind === 'broken') return {happened: [block([got.error])], expected: [], steps};
  if (got.kind === 'exited') {
    const happened = [block([got.error, ...(sign === undefined || got.error.includes(sign) ? [] : [`in ${sign}`])])];
    return {happened, expected: ['The process should keep running.'], steps};
  }
  return {
    happened: [`${subject} gives:`, block(resultLines(got, asserted))],
    expected: [`It should give what it does on ${model}:`, block(resultLines(expected, asserted))],
    steps,
  };
}

/** They are of no interest if the steps fail without them. */
function stallsOf({stalls, reproduction}: ReportParts): string[] {
  const isWithout = 'script' in reproduction && (reproduction.script.rate ?? reproduction.patch) !== undefined;
  if (isWithout || stalls.length === 0 || 'experiments' in reproduction) return [];
  return [
    'At the failure, goroutines of the simulated run stood still here. A sleep or a failpoint at these lines makes the race likelier:',
    block(stalls),
  ];
}

export function replaySentence(recordName: string): string {
  const replay = replayLine({program: 'etcdsim', record: recordName});
  return `etcdsim has found this in a simulation, which ${span(replay)} repeats exactly from the attached ${span(recordName)}.`;
}

/** `known`: a sentence for each known bug that it may be. */
export function markdownReport(parts: ReportParts, confirmation: Confirmation, known: readonly string[] = []): string {
  const {finding, versions, configuration, recordName, reproduction} = parts;
  // The run has other members and many more requests than steps that fail by themselves, so it would tell another story.
  const story = 'script' in reproduction && reproduction.script.rate !== undefined ? undefined : parts.story;
  const {rule, source} = guaranteeOf(finding);
  const isPromised = !isOnlyExpected(finding.check) && finding.check !== 'expectation';
  const promise = isPromised
    ? `${promiseOf(finding.check)}: ${rule} (${source}).`
    : `Expected, although etcd does not promise it: ${rule}.`;
  const {happened, expected, steps} = answersOf(parts, confirmation);
  const events = [finding.message, ...(story === undefined ? [] : ['', ...eventLines(story)])];
  const log = logOutputOf(finding, parts.story, story !== undefined);
  return `${[
    `# ${headingOf(titleOf(finding))}`,
    securityText(finding),
    ...['### What happened?', ...happened],
    ...['### What did you expect to happen?', ...expected, promise],
    ...['### How can we reproduce it?', ...steps, ...stallsOf(parts)],
    '### Anything else we need to know?',
    ...known,
    replaySentence(recordName),
    story === undefined ? block(events) : folded('The events of that run', events),
    ...['### Etcd version and configuration', block([...versions, ...configuration])],
    ...(log.length === 0 ? [] : ['### Relevant log output', ...log]),
  ].join('\n\n')}\n`;
}
