// deployment/steps/own-names.ts: a failure with the names that the members have in the user's cluster.
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import type {WalkFailure} from './failure.ts';

export function withOwnNames(failure: WalkFailure, data: readonly MemberData[] = []): WalkFailure {
  const own = (name: string): string => data[Number(name.slice(1)) - 1]?.name ?? name;
  const {member, message} = failure;
  return {...failure, member: member && own(member), message: message.replaceAll(/\bm\d+\b/g, own)};
}
