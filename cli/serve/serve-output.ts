// cli/serve/serve-output.ts: what `etcdsim serve` prints, and its exit code.

import {styleText} from 'node:util';
import {printable} from '../../base/printable.ts';
import type {ServedEvent, ServedRun} from '../../commands/serve/api.ts';
import type {Chaos, ChaosPlan} from '../../commands/serve/control/chaos.ts';
import type {Status} from '../../commands/serve/control/control.ts';
import {statusLines} from '../../commands/serve/control/control.ts';
import type {CommandEnd} from '../../commands/serve/control/user-command.ts';
import {type Conclusion, conclude, type Evidence} from '../../history/conclusion.ts';
import {isRace} from '../../history/findings/data-race.ts';
import {isWarning} from '../../history/findings/independent.ts';
import type {LeftOut} from '../../history/left-out.ts';
import {PROGRAM} from '../../history/program-log.ts';
import {verdictOf} from '../../history/verdict.ts';
import {counted} from '../../reports/format.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {coverageLines} from '../campaign/coverage-lines.ts';
import {EXIT_ERROR, EXIT_INPUT, EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION, exitCodeOf} from '../exit-code.ts';
import {programName, withProgramName} from '../program-name.ts';
import {warningLine} from '../run/print-run.ts';

const FINDINGS_SHOWN = 10;

/** How a served run and all that ran next to it have ended. */
export interface Ending {
  readonly run: ServedRun;
  /** False with --no-check: the verdict is `unknown`, and does not decide the exit code. */
  readonly isChecked?: boolean | undefined;
  readonly command?: (CommandEnd & {readonly words: readonly string[]}) | undefined;
  readonly case?:
    | {readonly title: string; readonly state: 'running' | 'done' | 'failed'; readonly failure?: string}
    | undefined;
  readonly chaos?: (Pick<Chaos, 'faultCount' | 'steps'> & Pick<ChaosPlan, 'scenario' | 'seed'>) | undefined;
  /** The failure that a test has reported with the command `fail`. */
  readonly reported?: string | undefined;
  readonly failOnWarning?: boolean | undefined;
  /** The first mistake in a script of commands, or in the case. */
  readonly mistake?: string | undefined;
  /** The first command of a script that the cluster did not execute. */
  readonly undone?: string | undefined;
}

interface Ready extends Status {
  readonly api: string;
  readonly seed: number;
  /** Undefined with --no-check. */
  readonly journal: string | undefined;
}

/** The verdict and the findings that `serve` prints are about etcd. It reports the failure of the command next to them. */
export function aboutEtcd(run: ServedRun): ServedRun {
  const findings = run.findings.filter((one) => one.check !== 'program' && !(isRace(one) && one.member === PROGRAM));
  if (findings.length === run.findings.length) return run;
  const mistakes = run.findings.filter((one) => one.check === 'program' && isWarning(one));
  return {...run, findings, warnings: [...run.warnings, ...mistakes], verdict: verdictOf(findings)};
}

/** Who failed. */
function failedIn({
  run,
  command,
  case: one,
  mistake,
  reported,
  failOnWarning,
}: Ending): ('etcd' | 'command' | 'case')[] {
  const isWarned = failOnWarning === true && run.warnings.length > 0;
  return [
    ...(run.verdict === 'violation' ? (['etcd'] as const) : []),
    ...((command !== undefined && command.exitCode !== 0) || reported !== undefined || isWarned
      ? (['command'] as const)
      : []),
    ...(one?.state === 'failed' && mistake === undefined ? (['case'] as const) : []),
  ];
}

export function exitCodeOfEnding(ending: Ending): number {
  const {run, mistake, chaos} = ending;
  if (run.verdict === 'error') return EXIT_ERROR;
  if (failedIn(ending).length > 0) return EXIT_VIOLATION;
  if (mistake !== undefined) return EXIT_INPUT;
  if (chaos?.steps === 'failed' || ending.undone !== undefined) return EXIT_UNKNOWN;
  const conclusion = concluded(ending);
  return ending.isChecked === false || (!isTest(ending) && conclusion.untested !== undefined)
    ? EXIT_OK
    : exitCodeOf(conclusion);
}

/** Otherwise the user has only asked for a cluster, and may end it unused. */
const isTest = ({command, chaos, failOnWarning}: Ending): boolean =>
  command !== undefined || chaos !== undefined || failOnWarning === true;

const NO_REQUEST = {
  lack: 'Nothing was tested: no client sent a request to etcd',
  advice: 'let your program connect to $ETCDCTL_ENDPOINTS',
};

/** The verdict about etcd. */
function concluded(ending: Ending): Conclusion {
  const {run, chaos} = ending;
  // A case sends its own requests, and a failure shows that something was tested.
  const hasResult = ending.case !== undefined || failedIn(ending).length > 0;
  const ofRequests: Evidence = {count: hasResult ? 1 : run.requestCount, ...NO_REQUEST};
  const ofFaults: Evidence = {
    count: hasResult || chaos === undefined || chaos.steps !== 'none' ? 1 : chaos.faultCount,
    lack: 'Nothing was tested under faults, because none had acted yet',
    advice: 'let the run last longer',
  };
  return conclude(run.verdict, ofRequests, ofFaults);
}

const seconds = (us: number): string => `${(us / 1_000_000).toFixed(1)} s`;

export class ServeOutput {
  readonly isJson: boolean;
  private readonly hasCommand: boolean;

  constructor(isJson: boolean, hasCommand: boolean) {
    this.isJson = isJson;
    this.hasCommand = hasCommand;
  }

  /** Standard output belongs to JSON, or to the user's command. */
  readonly line = (text: string): void => (this.isJson || this.hasCommand ? console.error(text) : console.log(text));

  event(atUs: number, text: string): void {
    this.line(`${styleText('dim', `${this.hasCommand ? 'etcdsim ' : ''}${seconds(atUs).padStart(7)}`)}  ${text}`);
  }

  served(event: ServedEvent): void {
    this.event(event.atUs, eventText(event));
  }

  ready(ready: Ready, notes: readonly string[], chaos: ChaosPlan | undefined): void {
    for (const line of [...notes, ...statusLines(ready)]) this.line(line);
    if (chaos !== undefined)
      this.line([`Faults: --chaos ${chaos.scenario} --seed ${chaos.seed}.`, ...chaos.notes].join(' '));
    if (!this.hasCommand) {
      this.line(`export ETCDCTL_ENDPOINTS=${shellWord(ready.endpoints.join())} ETCDSIM_API=${ready.api}`);
      const end = ready.journal === undefined ? 'ends the run' : 'ends the run and checks it';
      this.line(`Ready. Type a command such as \`kill leader\`, or \`help\`. Ctrl-C ${end}.`);
    }
    if (this.isJson) console.log(JSON.stringify({kind: 'ready', ...ready}));
  }

  result(ending: Ending): void {
    for (const line of resultLines(ending)) this.line(line);
    if (!this.isJson) return;
    // The arguments of the command may have passwords.
    const {run, command, ...rest} = ending;
    const end = command && {exitCode: command.exitCode, signal: command.signal};
    console.log(
      JSON.stringify({kind: 'result', failed: failedIn(ending), ...run, ...concluded(ending), command: end, ...rest}),
    );
  }
}

function eventText(event: ServedEvent): string {
  switch (event.kind) {
    case 'leader':
      return `${event.member} is the leader`;
    case 'serving':
      return `${event.member} serves clients, with ${event.release}`;
    case 'exit':
      return event.how === 'panic'
        ? `${event.member} exited: ${printable(event.message ?? '')}`
        : `${event.member} is down`;
    case 'warning':
      return styleText('yellow', event.message);
    case 'failure':
      // The command ends with the message itself.
      if (event.isOfInput === true) return 'the cluster cannot continue';
      return `etcdsim failed: ${event.message.split('\n', 1)[0]}. This says nothing about etcd.`;
  }
}

function resultLines(ending: Ending): string[] {
  const {run, chaos} = ending;
  if (ending.isChecked === false) return [lastLineOf(ending)];
  const {findings, record, journal} = run;
  const {verdict} = concluded(ending);
  const faults =
    chaos === undefined ? '' : `, ${counted(chaos.faultCount, 'fault')} of ${chaos.scenario} seed ${chaos.seed}`;
  const lines = [`${verdict}, ${counted(run.operationCount, 'operation')} in ${seconds(run.virtualUs)}${faults}`];
  if (verdict === 'ok') lines.push(...coverageLines(run.leftOut as readonly LeftOut[]));
  lines.push(`digest ${run.digest}`);
  for (const {check, message} of findings.slice(0, FINDINGS_SHOWN))
    lines.push(`${styleText('bold', check)}: ${message}`);
  if (findings.length > FINDINGS_SHOWN) lines.push(`… and ${findings.length - FINDINGS_SHOWN} more findings`);
  lines.push(...run.warnings.map(warningLine), ...run.notes.map(withProgramName));
  if (chaos?.steps === 'running') lines.push('The steps of the scenario had not ended.');
  if (ending.case?.state === 'running') lines.push('The case had not ended.');
  if (record !== undefined) lines.push(`record ${record}`);
  if (journal !== undefined) lines.push(`journal ${journal}`);
  if (record !== undefined && failedIn(ending).some((who) => who !== 'case'))
    lines.push(`explain: ${programName()} explain ${shellWord(record)}`);
  return [...lines, lastLineOf(ending)];
}

const OF_ETCD = {
  ok: 'etcd kept its guarantees.',
  violation: 'etcd broke a guarantee.',
  unknown: 'A check of etcd has no result.',
  error: 'etcdsim itself failed; this says nothing about etcd.',
} as const;

/** The last line says who failed. */
function lastLineOf(ending: Ending): string {
  const {run, command, case: one, chaos, mistake} = ending;
  const sentences: string[] = [];
  if (command !== undefined) {
    const {words, exitCode, signal} = command;
    const how =
      exitCode === 0 ? 'passed' : signal === null ? `failed with exit code ${exitCode}` : `was ended by ${signal}`;
    sentences.push(`Your command (${printable(words[0] ?? '')}) ${how}.`);
  }
  if (ending.reported !== undefined) sentences.push(`Your test has reported a failure: ${printable(ending.reported)}.`);
  const mistakeCount = run.warnings.filter(({check}) => check === 'program').length;
  if (mistakeCount > 0) sentences.push(`The requests of your program show ${counted(mistakeCount, 'mistake')}.`);
  if (mistake !== undefined) sentences.push(`Your input has a mistake: ${mistake}.`);
  else if (one?.state === 'failed') sentences.push(`Your case failed: ${one.failure}.`);
  if (chaos?.steps === 'failed') sentences.push('A step of the scenario did not succeed.');
  if (ending.undone !== undefined) sentences.push(`A command did not succeed: ${ending.undone}.`);
  const isUnchecked = ending.isChecked === false && run.verdict !== 'error';
  const {untested} = concluded(ending);
  // A command with wrong endpoints fails like any other.
  const isUnused = run.verdict === 'ok' && one === undefined && run.requestCount === 0;
  const ofEtcd = isUnused
    ? `${NO_REQUEST.lack}; ${NO_REQUEST.advice}.`
    : untested === undefined
      ? OF_ETCD[run.verdict]
      : `${untested}.`;
  sentences.push(isUnchecked ? 'etcd was not checked (--no-check).' : ofEtcd);
  const code = exitCodeOfEnding(ending);
  if (code === EXIT_OK && (isUnchecked || untested !== undefined)) return sentences.join(' ');
  const word =
    code === EXIT_VIOLATION
      ? styleText('red', 'FAILED')
      : code === 0
        ? styleText('green', 'PASSED')
        : styleText('yellow', 'NO RESULT');
  return `${word}  ${sentences.join(' ')}`;
}
