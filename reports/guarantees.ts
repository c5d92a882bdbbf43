// reports/guarantees.ts: the title of a finding, and the guarantee of etcd that it breaks.

import {checkNamed} from '../history/findings/checks.ts';
import {isSeenThrough} from '../history/findings/independent.ts';
import type {Subject} from '../history/findings/rule.ts';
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

/** The title of a failure that is one of this client or proxy. */
export const withProgram = (title: string, program: string | undefined): string =>
  program === undefined ? title : `${program}: ${title}`;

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
    ...headline(withProgram(marked, isSeenThrough(finding) ? finding.program : undefined)),
    rule: guaranteed,
    source,
    isForClients: harm !== 'hidden',
  };
}

/** The words before the guarantee of a check. */
export const promiseOf = (check: string): string => (check === 'data-race' ? 'Go demands' : 'etcd guarantees');

/** The model and the baseline only show what etcd does; neither is a promise. */
export const isOnlyExpected = (check: string): boolean => check === 'model' || check === 'baseline-outcomes';
