// cluster/faults/client-effects.ts: what each fault that is aimed at the user's program does at its moment.
// Guarantee: members are not manipulated. A fault only delays or loses messages, pauses the program, or makes the calls
// of an operator, so a real cluster can do the same.

import {unreachable} from '../../base/assert.ts';
import {printable} from '../../base/printable.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {ProgramMessage} from '../evidence/program-activity.ts';
import type {ClientFault} from './fault-schema.ts';
import {compactNow, raiseNoSpace, resetPasswords} from './operator-calls.ts';
import type {ProgramScene} from './program-scene.ts';

/** The leader looks for expired leases twice a second. The rest is for another client to take over a lock and use it. */
const AFTER_TTL_US = 2_500_000;
/** Followers apply a compaction a little later than the member that has answered. */
const AFTER_COMPACTION_US = 100_000;
const KEY_LENGTH_MAX = 60;

export function actOnProgram(fault: ClientFault, scene: ProgramScene): void {
  const {activity, program, trigger, action} = scene;
  switch (fault.kind) {
    case 'pause-client':
      action.atEnd(activity.pause());
      action.did(`the program is paused (SIGSTOP)${trigger === undefined ? '' : ` at its ${described(trigger)}`}`);
      return action.endAfter(fault.holdUs);
    case 'delay-request':
      if (trigger !== undefined) action.atEnd(program.hold(trigger.call));
      action.did(`the ${described(trigger)} is held on its way`);
      return action.endAfter(fault.holdUs);
    case 'lose-response':
      if (trigger !== undefined) program.cut(trigger.call.c);
      action.did(`the ${described(trigger)} has succeeded, but its connection is reset before the response`);
      return action.endAfter(0);
    case 'cut-connections':
      return cutConnections(fault.which, scene);
    case 'expire-leases':
      return expireLeases(fault.ttlMaxUs, scene);
    case 'compact':
      return compact(fault.holdUs, scene);
    case 'expire-tokens':
      return resetPasswords(scene);
    case 'fill-quota':
      return raiseNoSpace(fault.holdUs, scene);
    default:
      unreachable(fault);
  }
}

/** 'write of /counter to m2' */
function described(message: ProgramMessage | undefined): string {
  if (message === undefined) return 'request';
  const {moments, key = '', call} = message;
  const what = moments.includes('write') ? 'write' : moments.includes('watch') ? 'watch' : 'read';
  const shown = printable(key.length > KEY_LENGTH_MAX ? `${key.slice(0, KEY_LENGTH_MAX)}…` : key);
  return `${what} of ${shown} through ${call.member}`;
}

function cutConnections(which: 'one' | 'all', {activity, program, targets, trigger, action}: ProgramScene): void {
  const open = [...activity.connections].flatMap(([c, member]) => (targets.includes(member) ? [c] : []));
  // A connection with a watch has the most to lose.
  const watching = [...activity.watchStreams].find(({c}) => open.includes(c));
  const one = trigger?.call.c ?? watching?.c ?? open[0];
  if (one === undefined) return action.giveUp('the program has no connection');
  const cut = which === 'one' ? [one] : open;
  const what =
    cut.length === 1 ? `a connection to ${activity.connections.get(one)} is` : `${cut.length} connections are`;
  for (const c of cut) program.cut(c);
  action.did(`${what} reset${trigger === undefined ? '' : ` at the ${described(trigger)}`}`);
  action.endAfter(0);
}

/** Revoking the leases would be quicker, but a correct program may rely on their TTL. */
function expireLeases(ttlMaxUs: number | undefined, scene: ProgramScene): void {
  const {port, activity, program, trigger, action} = scene;
  const live = activity.liveLeases;
  const leases = live.filter(({ttlUs}) => ttlUs <= (ttlMaxUs ?? ttlUs));
  if (leases.length === 0)
    return action.giveUp(live.length === 0 ? 'the program has no lease' : 'all leases have a TTL above ttlMax');
  const ids = new Set(leases.map(({id}) => id));
  action.atEnd(
    activity.listen(({call, lease}) => {
      if (lease !== undefined && ids.has(lease)) action.atEnd(program.hold(call));
    }),
  );
  const late = trigger?.side === 'request' ? trigger : undefined;
  if (late !== undefined) action.atEnd(program.hold(late.call));
  const ttlUs = leases.reduce((longest, lease) => Math.max(longest, lease.ttlUs), 0);
  const whose = leases.length === 1 ? 'a lease' : `${leases.length} leases`;
  const also = late === undefined ? '' : `, and so is the ${described(late)}`;
  action.did(`the keep-alives of ${whose} (TTL ${ttlUs / SECOND_US} s) are held${also}`, 'acting');
  action.endAfter(leases.reduce((last, {endUs}) => Math.max(last, endUs), 0) - port.nowUs() + AFTER_TTL_US);
}

/** A watch that receives its events is never compacted. So it loses its connection, and cannot resume for a while. */
function compact(holdUs: number, scene: ProgramScene): void {
  const {activity, program, action} = scene;
  action.atEnd(
    activity.listen(({side, call, moments}) => {
      if (side === 'request' && moments.includes('resume')) action.atEnd(program.hold(call));
    }),
  );
  const watching = new Set([...activity.watchStreams].map(({c}) => c));
  for (const c of watching) program.cut(c);
  compactNow(holdUs, scene, (revision) => {
    const how = watching.size === 0 ? '' : 'watches lose their connections, and before they can resume, ';
    action.did(`${how}the history is compacted up to revision ${revision}`, 'acting');
    action.endAfter(AFTER_COMPACTION_US);
  });
}
