// cli/upgrade/upgrade-steps.ts: the script of `upgrade`, and the text of an answer with --steps.
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {upgradeLines} from '../../commands/upgrade/answer-text.ts';
import type {AnswerDocument, AnswerSection} from '../../commands/upgrade/document/document.ts';
import {planOf, runbookIn} from '../../commands/upgrade/plan/plan-of.ts';
import {folderForFiles} from '../output/files-folder.ts';
import {screenLines, type WrittenScript, writeScript} from '../output/steps-output.ts';

/** They are no reasons for the verdict. */
const BACKGROUND: readonly AnswerSection['name'][] = ['read', 'changes', 'cost', 'gate', 'scope'];

/** Undefined: the answer has no steps. */
export function writeUpgradeScript(
  answer: UpgradeAnswer,
  page: string | undefined,
  inputs: readonly string[],
): WrittenScript | undefined {
  const runbook = runbookIn(answer);
  return typeof runbook === 'string' ? undefined : writeScript(runbook, folderForFiles(page, inputs));
}

/** `real`: the lines of a rehearsal. */
export function linesWithSteps(
  answer: UpgradeAnswer,
  document: AnswerDocument,
  real: readonly string[],
  script: WrittenScript | undefined,
): string[] {
  const list = script === undefined ? [] : ['', ...script.list, ...script.usage];
  const whole = [...upgradeLines(document), ...real, ...list, '', ...planOf(answer)];
  if (script === undefined || process.stdout.isTTY !== true) return whole;
  const verdict = upgradeLines({...document, sections: []});
  const reasons = upgradeLines({
    ...document,
    sections: document.sections.filter(({name}) => !BACKGROUND.includes(name)),
  });
  return screenLines(script, reasons.toSpliced(verdict.length, 0, ...real), whole);
}
