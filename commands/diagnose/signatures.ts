// commands/diagnose/signatures.ts: the phrases that each cause leaves in a log. `npm run log-signatures` takes them from runs.
import {fileURLToPath} from 'node:url';
import {readText} from '../../base/host/files.ts';
import {ROOT} from '../../base/host/package-root.ts';
import {READY} from '../../deployment/examination/logs/events.ts';
import type {Reported} from './trouble.ts';
import {TROUBLES} from './troubles.ts';

export const SIGNATURES_FILE = fileURLToPath(new URL('scenarios/log-signatures.json', ROOT));

/** Parts of lines without a number, name or path, in lower case. */
export interface Signature {
  /** From the reason for an exit. */
  readonly fatal: readonly string[];
  /** From other warnings and errors. No healthy cluster has printed them, or the fatal ones. */
  readonly other: readonly string[];
  /** Further errors that clients receive. They count only in a client's line, or in a message that the user has singled out, because healthy members can log them. */
  readonly received: readonly string[];
  /** Of a bug that shows only after an upgrade: the minor release that exits. */
  readonly exitsOn?: string | undefined;
}

/** By id. */
export interface Signatures {
  readonly troubles: Readonly<Record<string, Signature>>;
  readonly bugs: Readonly<Record<string, Signature>>;
}

export const readSignatures = (): Signatures => JSON.parse(readText(SIGNATURES_FILE)) as Signatures;

export const NO_SIGNATURE: Signature = {fatal: [], other: [], received: []};

/** By id: the lines of bugs at which no member exits and no client gets an error, from their reports. */
export const REPORTED_OF_BUGS: Readonly<Record<string, Reported>> = {
  20494: {decisive: [['missing confstate information', 'failed to update storage version']]},
};

export const phrasesOf = ({fatal, other, received}: Signature): string[] => [...fatal, ...other, ...received];

const reportedPhrases = ({decisive, other, weak, stuck, until, exceptLog}: Reported = {}): string[] =>
  [decisive, other, weak, stuck, until, exceptLog].flatMap((list = []) =>
    list.map((one) => (typeof one === 'string' ? one : one[0])),
  );

export const allPhrases = ({troubles, bugs}: Signatures): string[] => [
  ...new Set([
    READY,
    ...[...Object.values(troubles), ...Object.values(bugs)].flatMap(phrasesOf),
    ...[...TROUBLES.values()].flatMap(({reported}) => reportedPhrases(reported)),
    ...Object.values(REPORTED_OF_BUGS).flatMap(reportedPhrases),
  ]),
];
