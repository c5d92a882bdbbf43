// cli/records/debug-command.ts: `etcdsim debug <run.json>`: a recorded run of binaries in Delve.
import {resolve} from 'node:path';
import {parseArgs} from 'node:util';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {debugRecord} from '../../commands/debug/debug.ts';
import {delveOptionsOf, findDelve} from '../../commands/debug/delve.ts';
import type {WantedStop} from '../../commands/debug/first-stop.ts';
import {timeText} from '../../commands/debug/wording.ts';
import {codeName, isChanged, isOfThisCode} from '../../explain/repeat/code-commit.ts';
import {differenceText} from '../../explain/repeat/repeat-record.ts';
import {engineOf} from '../../history/engine.ts';
import {programIn} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan, isServedPlan} from '../../library/journal/record.ts';
import {debugLine, optionsFor, scenarioWord, selectionOptions, shellWord} from '../../reports/reproduce.ts';
import {isTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {hasDwarf} from '../../sim/linux/executable/go-table.ts';
import {EXIT_ERROR, EXIT_UNKNOWN} from '../exit-code.ts';
import {userCommand} from '../options/user-words.ts';
import {parseDurationUs} from '../options/values.ts';
import {pauseBusy} from '../output/busy.ts';
import {programName} from '../program-name.ts';
import {exitCodeAfter, printNotice, repeatAndTell} from './repeat.ts';

export interface DebugArguments {
  readonly member?: string | undefined;
  readonly at?: string | undefined;
}

const wantedBy = ({member, at}: DebugArguments): WantedStop => ({
  member,
  atUs: at === undefined ? undefined : parseDurationUs(at, '--at'),
});

function wantedByRestart(args: readonly string[]): WantedStop {
  const options = {member: {type: 'string'}, at: {type: 'string'}} as const;
  try {
    const {values, positionals} = parseArgs({args: [...args], options, allowPositionals: true});
    return wantedBy({at: positionals[0], ...values});
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${args.join(' ')}: it takes only --member NAME and --at TIME`);
  }
}

/** The command that seeks the failure of a record with another build, named BUILD. */
function searchLine(record: RunRecord, path: string): string {
  if (isServedPlan(record.plan)) return `${programName()} serve --binary BUILD, with your client`;
  const what = isCasePlan(record.plan) ? scenarioWord(record.scenario) : `--plan ${shellWord(path)}`;
  return [programName(), 'run', what, '--binary BUILD', ...selectionOptions(record), '--seeds 1..20'].join(' ');
}

function requireBinaries(record: RunRecord, path: string): void {
  const {clock, program} = engineOf(record);
  if ((clock === 'virtual' && program === 'binary') || isTestPlan(record.plan)) return;
  const what = program === 'model' ? 'the model, which has no Go code' : 'real time, which cannot be replayed';
  const plant = record.plant === undefined ? '' : `\nWithout the deliberate defect ${record.plant}, it may well pass.`;
  throw new InputError(
    `${path}: this is a run of ${what}. Seek the same failure on a build of etcd ${record.releases.join(' and ')}, ` +
      `and debug that record: ${searchLine(record, path)}${plant}`,
  );
}

/** etcd's releases and the packages of distributions are stripped, and so are the tests that `go test` runs itself. */
function requireDwarf(binary: string, record: RunRecord, path: string): void {
  if (hasDwarf(binary)) return;
  if (isTestPlan(record.plan)) {
    const stress = shellWord(`${programName()} stress --plan ${shellWord(resolve(path))}`);
    throw new InputError(
      `${binary} has no DWARF, which Delve needs. Debug the record of: go test -o /dev/null -exec ${stress}`,
    );
  }
  const program = programIn(record.overrides ?? []);
  const again =
    program?.file === binary
      ? `${programName()} run --plan ${shellWord(path)} --seed ${record.seed} ${optionsFor(record)
          .filter((one) => !one.startsWith('--plan '))
          .join(' ')}`
      : searchLine(record, path);
  throw new InputError(
    `${binary} has no DWARF, which Delve needs. Build it without -ldflags -s and -w, and debug the record of: ${again}`,
  );
}

/** What the record alone shows need not wait for a replay. */
function requirePlace({members, program, plan, statistics}: RunRecord, {member, atUs = 0}: WantedStop): void {
  const endUs = statistics.simulatedUs;
  if (atUs > endUs)
    throw new InputError(`--at ${timeText(atUs)}: the run ends at ${timeText(endUs)}; choose an earlier time`);
  const hasOnlyMembers = program === undefined && !isCasePlan(plan) && plan['experiments'] === undefined;
  if (member !== undefined && hasOnlyMembers && !members.includes(member))
    throw new InputError(printable(`--member ${member}: the members of this run are ${members.join(', ')}`));
}

/** Returns the exit code. Throws InputError. */
export async function debugCommand(path: string, given: DebugArguments): Promise<number> {
  const recorded = decodeRunRecord(readText(path), path);
  const wanted = wantedBy(given);
  const options = delveOptionsOf(userCommand() ?? []);
  requireBinaries(recorded, path);
  requirePlace(recorded, wanted);
  const delve = findDelve();
  // Other code can make another run, in which the times of the record mean nothing.
  const isLikelySame = recorded.codeVersion === codeName() && !isChanged(recorded);
  if (!isLikelySame)
    printNotice(path, `it is replayed once first, because etcdsim ${recorded.codeVersion} has made it.`);
  const repetition = isLikelySame ? undefined : await repeatAndTell(recorded, path);
  const record = repetition?.record ?? recorded;
  const digest = await debugRecord({
    record,
    path,
    wanted,
    command: debugLine({program: programName(), record: path}),
    delve,
    options,
    requireReadable: (binary) => requireDwarf(binary, record, path),
    wantedBy: wantedByRestart,
    lendTerminal: pauseBusy,
  });
  console.log(`digest ${digest}${digest === recorded.digest ? ', as recorded' : `, recorded was ${recorded.digest}`}`);
  if (digest === record.digest) return exitCodeAfter(repetition ?? {record, repeated: undefined});
  if (repetition === undefined && !isOfThisCode(recorded)) {
    printNotice(path, `${differenceText(recorded)} \`explain\` makes a record of the failure on this computer.`);
    return EXIT_UNKNOWN;
  }
  console.error(
    'etcdsim failed: the run has changed under the debugger. Please report this record, and your commands.',
  );
  return EXIT_ERROR;
}
