// commands/diagnose/signatures.ts: the phrases that each cause leaves in a log. `npm run log-signatures` takes them from runs.
import {fileURLToPath} from 'node:url';
import {readText} from '../../base/host/files.ts';
import {ROOT} from '../../base/host/package-root.ts';

export const SIGNATURES_FILE = fileURLToPath(new URL('scenarios/log-signatures.json', ROOT));

/** Parts of lines without a number, name or path, in lower case. */
export interface Signature {
  /** From the reason for an exit. */
  readonly fatal: readonly string[];
  /** From other warnings and errors. No healthy cluster has printed them, or the fatal ones. */
  readonly other: readonly string[];
  /** Further errors that clients receive. They count only in a message that the user has singled out, because healthy members can log them. */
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

export const phrasesOf = ({fatal, other, received}: Signature, isMessage = true): string[] => [
  ...fatal,
  ...other,
  ...(isMessage ? received : []),
];

export const allPhrases = ({troubles, bugs}: Signatures, isMessage: boolean): string[] => [
  ...new Set([...Object.values(troubles), ...Object.values(bugs)].flatMap((one) => phrasesOf(one, isMessage))),
];
