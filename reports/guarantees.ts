// reports/guarantees.ts: the title of a finding, and the guarantee of etcd that it breaks.

import {checkNamed} from '../history/findings/checks.ts';
import type {Subject} from '../history/findings/rule.ts';
import {isIntermediary} from '../history/through.ts';
import {type Titled, titleWithRequest} from './request-titles.ts';
import {BY_RULE} from './rule-titles.ts';

export interface Headline {
  /** The failure, without a full stop. */
  readonly title: string;
  /** The words of the title that say what is wrong. */
  readonly emphasis: string | undefined;
}

export interface Guarantee extends Headline {
  /** What etcd guarantees; follows 'etcd guarantees: '. */
  readonly rule: string;
  readonly source: string;
  /** A client can notice it. False: only the members do. */
  readonly isForClients: boolean;
}

/** `marked` has its emphasis between asterisks, as in 'A write was *lost*'. */
export function headline(marked: string): Headline {
  const parts = marked.split('*');
  return {title: parts.join(''), emphasis: parts[1]};
}

/** How the titles of checks begin if they are about one process. */
const SOME_PROGRAM = /^(?:A member|A client or a proxy of etcd|etcd's Go client)(?= )/;

/** The title of a failure that is one of this client or proxy. */
export function withProgram(title: string, program: string | undefined): string {
  if (program === undefined || title.startsWith(program)) return title;
  return SOME_PROGRAM.test(title) ? title.replace(SOME_PROGRAM, program) : `${program}: ${title}`;
}

export function guaranteeOf(finding: Titled & Pick<Subject, 'program'>): Guarantee {
  const {check, rule, error} = finding;
  const {title, guarantee, source, harm} = checkNamed(check);
  const [, , ownTitle = title, guaranteed = guarantee] =
    BY_RULE.find(([of, rules]) => of === check && rules.includes(rule)) ?? [];
  const isLockedOut = check === 'liveness' && error?.startsWith('Unauthenticated') === true;
  const marked = isLockedOut
    ? 'Clients with a correct password were *rejected*'
    : (titleWithRequest(finding) ?? ownTitle);
  return {
    ...headline(withProgram(marked, isIntermediary(finding.program) ? finding.program : undefined)),
    rule: guaranteed,
    source,
    isForClients: harm !== 'hidden',
  };
}

/** The words before the guarantee of a check. */
export const promiseOf = (check: string): string => (check === 'data-race' ? 'Go demands' : 'etcd guarantees');

/** The model and the baseline only show what etcd does; neither is a promise. */
export const isOnlyExpected = (check: string): boolean => check === 'model' || check === 'baseline-outcomes';
