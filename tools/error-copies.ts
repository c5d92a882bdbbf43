// tools/error-copies.ts: etcd's error texts and the list of gRPC codes are in server-core/rpctypes/ only. Other code imports
// them, so that a message cannot differ between server, client and checks. Tests may quote what a real etcd answers.
import {CODE_NUMBERS} from '../server-core/rpctypes/code.ts';
import {isRpcError} from '../server-core/rpctypes/error.ts';
import * as errors from '../server-core/rpctypes/errors.ts';
import * as grpcErrors from '../server-core/rpctypes/grpc-errors.ts';
import {isProductCode, type SourceFile, type TidyFinding} from './source-files.ts';

const HOME = 'server-core/rpctypes/';
/** Shorter parts of a message are ordinary English. */
const PART_WORDS_MIN = 3;
/** A file with more different codes lists them. */
const CODES_MAX = 10;

/**
 * Tools, and the stories of known bugs: what users of etcd see. And checks of errors, which must not depend on the server: their tests compare the texts
 * with it.
 */
const QUOTING =
  /^(?:tools\/|scenarios\/known-bugs\/|checkers\/auth\/check-answers|checkers\/kv\/(?:check-rejections|request-mistakes|session-writes))/;

const TEXTS: readonly string[] = [...Object.values(errors), ...Object.values(grpcErrors)]
  .filter((value) => typeof value === 'object' && isRpcError(value))
  .flatMap((error) => [error.message, errors.ownText(error)])
  .filter((text) => text.includes(' '));

const LITERALS = /\/\/[^\n]*|\/\*[\s\S]*?\*\/|'((?:\\.|[^'\\\n])*)'|`((?:\\.|[^`\\])*)`/g;

const isPart = (literal: string, text: string): boolean =>
  literal.trim().split(' ').length >= PART_WORDS_MIN && text.includes(literal);

/** Copies of error texts and codes in the product. */
export function errorCopies(files: readonly SourceFile[]): TidyFinding[] {
  return files
    .filter(({path}) => isProductCode(path) && !path.startsWith(HOME) && !QUOTING.test(path))
    .flatMap(copiesIn);
}

function copiesIn({path, text}: SourceFile): TidyFinding[] {
  const findings: TidyFinding[] = [];
  const codes = new Set<string>();
  for (const match of text.matchAll(LITERALS)) {
    const literal = match[1] ?? match[2];
    if (literal === undefined) continue;
    if (literal in CODE_NUMBERS) codes.add(literal);
    const copied = TEXTS.find((known) => literal.includes(known) || isPart(literal, known));
    if (copied === undefined) continue;
    const line = text.slice(0, match.index).split('\n').length;
    findings.push({file: path, line, message: `'${copied}' is a message of etcd: import it from ${HOME}`});
  }
  if (codes.size > CODES_MAX)
    findings.push({file: path, line: 1, message: `lists gRPC's codes: import them from ${HOME}`});
  return findings;
}
