// explain/shrink/audit-calls.ts: the changes of single calls of an audit, for the shrinker and for the variations of a failing call.

import type {AuditCall, CallChange} from '../../cluster/setup/steps/audit-settings.ts';
import type {StepOf} from '../../cluster/setup/steps/steps.ts';
import {TOKEN_HEADERS} from '../../history/findings/rules/audit.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import type {Change} from './plan-changes.ts';

/** Without these, a request is another one, or reads worse. */
const ESSENTIAL: readonly string[] = [
  'key',
  'value',
  'name',
  'user',
  'role',
  'password',
  'options',
  'perm',
  'id',
  'ttl',
];

/** The same call with one difference. */
export interface Neighbour {
  /** As in 'over gRPC'. */
  readonly text: string;
  readonly change: CallChange;
  /** A reproduction is plainer with it. */
  readonly isSimpler: boolean;
}

/** The names of calls do not say to which audit they belong. */
export const hasOneAudit = ({steps}: Plan): boolean => steps.filter(({kind}) => kind === 'audit').length === 1;

const withAudit =
  (change: (step: StepOf<'audit'>) => StepOf<'audit'>): Change =>
  (plan) => ({...plan, steps: plan.steps.map((step) => (step.kind === 'audit' ? change(step) : step))});

export const endingWith = (lastCall: string): Change => withAudit((step) => ({...step, lastCall}));

export const withChangedCalls = (names: readonly string[], change: CallChange): Change =>
  withAudit((step) => {
    const changed = names.map((name) => {
      const before = step.calls?.[name];
      const without = [...(before?.without ?? []), ...(change.without ?? [])];
      return [name, {...before, ...change, ...(without.length > 0 && {without})}];
    });
    return {...step, calls: {...step.calls, ...Object.fromEntries(changed)}};
  });

/** As etcd's API spells it. */
const fieldText = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

export function neighboursOf({fields, member, gateway, isStream}: AuditCall, members: readonly string[]): Neighbour[] {
  const all: Neighbour[] = [];
  const add = (text: string, change: CallChange, isSimpler = false): number => all.push({text, change, isSimpler});
  for (const name of fields.filter((one) => !ESSENTIAL.includes(one)))
    add(`without ${fieldText(name)}`, {without: [name]}, true);
  for (const name of gateway?.headers ?? []) add(`without the header ${name}`, {without: [name]}, true);
  for (const header of gateway?.tokenHeader === undefined ? [] : TOKEN_HEADERS)
    if (header.toLowerCase() !== gateway?.tokenHeader)
      add(`with the header ${header}`, {tokenHeader: header.toLowerCase()}, header === TOKEN_HEADERS[0]);
  if (gateway !== undefined && gateway.prefix !== '/v3') add('with the prefix /v3', {route: '/v3'}, true);
  if (gateway !== undefined && !isStream) add('over gRPC', {route: 'grpc'});
  for (const other of members.filter((one) => one !== member)) add(`on ${other}`, {member: other});
  return all;
}
