// history/findings/rules/protocol.ts: the rules for responses that no client can use, whatever the store contains.
import {describeUnexpected, type ResponseProblem} from '../../unexpected-response.ts';
import {type Names, rule, withDetail} from '../rule.ts';

const unexpected = (problem: ResponseProblem) =>
  withDetail(
    rule(
      'protocol',
      ({member, method}: Names<'member' | 'method'>) => `${member} ${describeUnexpected({method, problem})}`,
    ),
    ({method}) => method,
  );

export const PROTOCOL_RULES = {
  'response-without-request': unexpected('unrequested'),
  'response-undecodable': unexpected('undecodable'),
  'response-without-header': unexpected('no-header'),
  'response-for-unknown-watch': unexpected('unknown-watch'),
  'watch-id-in-use': unexpected('watch-id-in-use'),
  /** rpc.proto, WatchCreateRequest.watch_id. */
  'watch-id-replaced': unexpected('other-watch-id'),
  'events-in-wrong-response': unexpected('misplaced-events'),
};
