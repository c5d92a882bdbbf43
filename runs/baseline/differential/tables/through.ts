// runs/baseline/differential/tables/through.ts: the usual requests through etcd's Go client and its proxies.

import {must} from '../../../../base/assert.ts';
import type {Subcommand} from '../../../../cluster/engines/binary/tool-help.ts';
import {clientAddress} from '../../../../cluster/protocol/etcdctl/commands.ts';
import type {Through} from '../../../../history/through.ts';
import {type Action, varied} from '../../experiments/actions/action.ts';
import {ONE} from '../../experiments/draft.ts';
import type {Script} from '../script.ts';
import {asCaller, chained, needsUsers, usualForms} from './requests.ts';
import {NO_QUORUM, scriptsOfState} from './states.ts';

/** Those flags of grpc-proxy that change what it does with requests. */
const OF_REQUESTS = /namespace|prefix|ordering|logging/;

const asksForPage = ({moves}: Action): boolean =>
  moves.some((move) => move.do === 'requests' && move.calls.some(({op}) => op === 'http'));

function sentThrough(through: Through, actions: readonly Action[], more = ''): Action[] {
  const {program} = through;
  // The driver serves only gRPC.
  const possible = program === 'clientv3' ? actions.filter((action) => !asksForPage(action)) : actions;
  return possible.map((action) => ({
    ...varied(action, `through ${program}${more}`, (move) => ({...move, through: program})),
    through,
  }));
}

const usualActions = (): Action[] => usualForms().filter(({usesUpCluster}) => usesUpCluster !== true);

/** A proxy keeps responses to reads, so those come again after the writes. */
export function scriptThrough(through: Through): Script {
  const plain = usualActions().filter((action) => !needsUsers(action));
  const reads = plain.filter(({isRead}) => isRead === true);
  return {
    site: ONE,
    actions: [...chained(sentThrough(through, plain), ONE), ...sentThrough(through, reads, ', again')],
  };
}

export function scriptWithUsers(through: Through): Script {
  const actions = (['dave', 'root'] as const).flatMap((caller) =>
    usualActions().map((action) => asCaller(action, caller)),
  );
  return {site: ONE, actions: chained(sentThrough(through, actions), ONE)};
}

/** Its only endpoint is the member that is left. */
export function scriptWithoutQuorum({program}: Through): Script {
  const blocked = must(scriptsOfState(NO_QUORUM, [], new Set())[0], 'each state has a script');
  const through = {program, flags: {endpoints: clientAddress(blocked.site.member)}};
  return {...blocked, actions: sentThrough(through, blocked.actions)};
}

/** `flags`: of `grpc-proxy start`; none if its code has not changed. */
export function scriptsOfProxy(flags: Subcommand['flags']): Script[] {
  const program = 'grpc-proxy';
  const settings = flags
    .filter(({name}) => OF_REQUESTS.test(name))
    .map(({name, takesValue}) => ({
      [name]: takesValue ? 'p/' : 'true',
      ...(name.startsWith('resolver') && {'resolver-ttl': '60'}),
    }));
  return [
    scriptThrough({program}),
    scriptWithUsers({program}),
    ...settings.map((setting) => scriptThrough({program, flags: setting})),
    ...(flags.length === 0 ? [] : [scriptWithoutQuorum({program})]),
  ];
}
