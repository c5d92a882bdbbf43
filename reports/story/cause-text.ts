// reports/story/cause-text.ts: the verdict about the cause of a failure, in words. `certainty` alone decides how sure they sound.
import {bugLabel, counted, listed} from '../format.ts';
import type {Cause, FixingChange, Story, Variant} from './story.ts';

/** The note of the row that proves the cause. */
export const THE_CAUSE = 'the cause';

const SHOWN_BY_PLAN = 'The plan that shows this bug fails on this binary in the same way.';

export const REPORT_PRIVATELY = 'If it could harm a cluster, report it to etcd privately: see its security policy.';

export const REPORT_VULNERABILITY =
  'This may be a vulnerability. Do not publish it, and report it to etcd privately: see its security policy.';

/** Only a failure of one of our own checks is a reason to write to etcd privately, and only if neither a known bug nor the user's change explains it. */
export const isNewInBinary = ({cause, binary, guarantee, isInProgram, severity}: Story): boolean =>
  severity !== 'minor' &&
  cause.kind === 'new' &&
  binary !== undefined &&
  binary.changed === undefined &&
  guarantee.check !== 'expectation' &&
  isInProgram !== true &&
  !['known-bug', 'later-release'].includes(binary.model?.cause?.kind ?? '');

/** The lines below the title. */
export function causeLines(cause: Cause, variants: readonly Variant[]): string[] {
  const isProven = cause.certainty === 'proven';
  switch (cause.kind) {
    case 'program':
      return [];
    case 'defect':
      return [`Root cause: ${isProven ? '' : 'possibly '}the deliberate defect ${cause.name}: ${cause.summary}.`];
    case 'undecided':
      return [
        cause.missingFile === undefined
          ? 'Root cause: unknown. Too few runs fail to tell, or the search reached its limit. `known-bugs cause` searches longer.'
          : `Root cause: unknown. The search needs the code of the case, ${cause.missingFile}. If you have and trust it, add --case FILE.`,
      ];
    case 'new':
      return [
        `Root cause: unknown. ${unknownText(cause)}`,
        `Confirm it on a real server (--real-time). ${REPORT_PRIVATELY}`,
      ];
    case 'later-release': {
      const {release, change} = cause;
      const by = change === undefined ? '; no single change was found that is enough.' : ` by ${changeText(change)}`;
      const where = change === undefined ? `on ${release}` : 'with only this change';
      return [
        `${isProven ? 'Fixed' : 'Possibly fixed'} in ${release}${by}`,
        ...(isProven ? [`Proof: ${where}, ${proofOf(cause, variants)}.`] : []),
      ];
    }
    case 'known-bug': {
      const labels = cause.ids.flatMap((id) => bugLabel(id) ?? []);
      const name = `${labels.length === 0 ? '' : `${listed(labels)}: `}${cause.title}.`;
      if (!isProven)
        return [`Possibly a known bug: ${name}`, ...(cause.doubt === undefined ? [] : [`No proof: ${cause.doubt}.`])];
      return [
        `${cause.isByDesign === true ? 'By design, not a bug' : 'Known bug'}: ${name}`,
        cause.isShownByPlan === true
          ? SHOWN_BY_PLAN
          : `Proof: with only ${cause.ids.length === 1 ? 'this bug' : 'these bugs'} fixed, ${proofOf(cause, variants)}.`,
      ];
    }
  }
}

/** In place of causeLines() for a binary, whose bugs no experiment can switch off. Empty: nothing is known. */
export function modelLines({binary, run}: Story): string[] {
  if (binary?.model === undefined) return [];
  const {runCount, cause} = binary.model;
  const model = `The model of ${listed(run.releases)}`;
  if (cause === undefined)
    return [`${model} does not fail in this way in ${counted(runCount, 'run')}, so it names no known bug.`];
  const [first = ''] = causeLines(cause, []);
  return cause.kind === 'new' || cause.kind === 'undecided'
    ? [`${model} fails in the same way, but no known bug was found to explain that.`]
    : [`${model} fails in the same way. This is the model's cause, and it is not proven for the binary:`, first];
}

/** What was tried without success, in whole sentences. */
export function unknownText({alsoIn = [], hiddenBy, isOpaque}: Extract<Cause, {kind: 'new'}>): string {
  const also = alsoIn.length === 0 ? '' : `, and the minimal reproduction also fails on ${listed(alsoIn)}`;
  const hidden =
    hiddenBy === undefined
      ? ''
      : ` It disappears with the fix of a bug that did not occur, so look at the code which that fix changes: ${hiddenBy}.`;
  const tried = isOpaque === true ? 'Known bugs cannot be tried from outside' : 'No known bug explains it';
  return `${tried}${also}.${hidden}`;
}

/** 'commit 94634fc25 (wal/wal.go: sync): With --unsafe-no-fsync, …' */
export function changeText({id, what, where}: FixingChange): string {
  const name = /^[0-9a-f]{7,}$/.test(id) ? `commit ${id}` : (bugLabel(id) ?? id);
  return `${name} (${where}): ${what}`;
}

/** Of a proven cause; follows 'with only this bug fixed, '. */
function proofOf(cause: Cause, variants: readonly Variant[]): string {
  const row = variants.find(({note}) => note === THE_CAUSE);
  if (row !== undefined)
    return row.isClean === true ? `${row.runs} of ${row.runs} runs pass` : `none of ${row.runs} runs fails in this way`;
  if (cause.kind !== 'known-bug') return 'no run fails in this way';
  return cause.proof ?? 'the run is the same until the failure, which does not happen';
}

export const secondNote = ({
  role,
  title,
  message,
}: NonNullable<Story['second']>): readonly [label: string, text: string] => [
  role === 'first' ? 'First finding' : 'Harm to clients',
  `${title}: ${message}`,
];
