// cluster/control/faults/client-effects.ts: what each fault that is aimed at the user's program does at its moment.
// Guarantee: members are not manipulated. A fault only delays or loses messages, pauses the program, or makes the calls
// of an operator, so a real cluster can do the same.

import {unreachable} from '../../../base/assert.ts';
import {printable} from '../../../base/printable.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {ProgramCall, ProgramMessage} from '../../evidence/program-activity.ts';
import type {ClientFault} from './fault-schema.ts';
import {awaitExpiry, compactNow, isOfEarlierVersion, raiseNoSpace, resetPasswords} from './operator-calls.ts';
import {isOf, type ProgramScene} from './program-scene.ts';

/** How long a fault in a record of etcdsim 0.3.0 has waited after the TTL, without asking. */
const AFTER_TTL_US = 2_500_000;
/** For another client to take over a lock and use it. */
const AFTER_EXPIRY_US = 2_000_000;
/** A client that waits between its attempts needs about this long to resume a watch. */
const RESUME_US = 5_000_000;
/** Followers apply a compaction a little later than the member that has answered. */
const AFTER_COMPACTION_US = 100_000;
/** A client that does not wait between its attempts would otherwise take most of the run's time. */
const REFUSALS_MAX = 500;
const KEY_LENGTH_MAX = 60;

export function actOnProgram(fault: ClientFault, scene: ProgramScene): void {
  const {activity, program, trigger, action} = scene;
  switch (fault.kind) {
    case 'pause-client':
      action.atEnd(activity.pause(scene.replica));
      action.did(`${action.who} is paused (SIGSTOP)${trigger === undefined ? '' : ` at its ${described(trigger)}`}`);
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
    case 'silence-member':
      return silenceMember(fault.holdUs, scene);
    case 'refuse-streams':
      return refuseStreams(fault.holdUs, scene);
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

/** The connections that the fault may hit, those with a watch first: they have the most to lose. */
function connectionsOf({activity, targets, replica}: ProgramScene): ProgramCall[] {
  const open = [...activity.connections.values()].filter(
    (call) => targets.includes(call.member) && isOf(replica, call),
  );
  const watching = [...activity.watchStreams].flatMap((stream) => open.find(({c}) => c === stream.c) ?? []);
  return [...new Set([...watching, ...open])];
}

function cutConnections(which: 'one' | 'all' | 'idle', scene: ProgramScene): void {
  const {activity, program, trigger, action} = scene;
  const busy = new Set(which === 'idle' ? [...activity.openWrites].map(({c}) => c) : []);
  const open = connectionsOf(scene).filter(({c}) => !busy.has(c));
  const one = (which === 'idle' ? undefined : trigger?.call) ?? open[0];
  if (one === undefined) return action.giveUp(`${action.who} has no ${which === 'idle' ? 'idle ' : ''}connection`);
  const cut = which === 'one' ? [one] : open.toSorted((a, b) => a.c - b.c);
  const what = cut.length === 1 ? `a connection to ${one.member} is` : `${cut.length} connections are`;
  for (const {c} of cut) program.cut(c);
  action.did(`${what} reset${trigger === undefined ? '' : ` at the ${described(trigger)}`}`);
  action.endAfter(0);
}

/** As behind a load balancer whose backends are all down. */
function refuseStreams(holdUs: number | undefined, scene: ProgramScene): void {
  const {activity, program, action, targets, replica} = scene;
  let count = 0;
  const refuse = (call: ProgramCall): void => {
    if (!targets.includes(call.member) || !isOf(replica, call) || count++ >= REFUSALS_MAX) return;
    action.doubt = undefined;
    program.refuse(call);
  };
  action.did('its streams of watches and keep-alives end as unavailable', 'acting');
  action.doubt = `${action.who} had no watch, and sent no keep-alive`;
  for (const call of [...activity.watchStreams]) refuse(call);
  action.atEnd(
    activity.listen(({side, call, moments, lease}) => {
      if (side === 'request' && (moments.includes('watch') || lease !== undefined)) refuse(call);
    }),
  );
  action.endAfter(holdUs);
}

/** As if its machine had lost power: no connection is closed, and nothing is answered. */
function silenceMember(holdUs: number | undefined, scene: ProgramScene): void {
  const {action} = scene;
  const [used] = connectionsOf(scene);
  if (used === undefined) return action.giveUp(`${action.who} has no connection`);
  action.members = [used.member];
  action.atEnd(scene.isolate(used.member));
  action.did(`${used.member}, which ${action.who} uses, goes silent`);
  action.endAfter(holdUs);
}

/** Revoking the leases would be quicker, but a correct program may rely on their TTL. */
function expireLeases(ttlMaxUs: number | undefined, scene: ProgramScene): void {
  const {port, activity, program, trigger, action, replica} = scene;
  const live = activity.liveLeases.filter((lease) => isOf(replica, lease));
  const leases = live.filter(({ttlUs}) => ttlUs <= (ttlMaxUs ?? ttlUs));
  if (leases.length === 0)
    return action.giveUp(live.length === 0 ? `${action.who} has no lease` : 'all leases have a TTL above ttlMax');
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
  const leftUs = leases.reduce((last, {endUs}) => Math.max(last, endUs), 0) - port.nowUs();
  if (isOfEarlierVersion(scene)) return action.endAfter(leftUs + AFTER_TTL_US);
  // A new leader gives each lease its whole TTL again, so only the cluster knows when they have expired.
  action.doubt = `${whose} had not expired when the fault ended`;
  awaitExpiry(leases, leftUs, scene, (revision) => {
    action.doubt = undefined;
    for (const id of ids) activity.rules.locks.expired(id, revision);
    action.endAfter(AFTER_EXPIRY_US);
  });
}

/** A watch that receives its events is never compacted. So it loses its connection, and cannot resume for a while. */
function compact(holdUs: number, scene: ProgramScene): void {
  const {port, activity, program, action, replica} = scene;
  const watching = new Set([...activity.watchStreams].filter((call) => isOf(replica, call)).map(({c}) => c));
  let isHolding = watching.size > 0;
  action.atEnd(
    activity.listen(({side, call, moments}) => {
      if (side !== 'request' || !moments.includes('resume') || !isOf(replica, call)) return;
      isHolding = true;
      action.atEnd(program.hold(call));
    }),
  );
  for (const c of watching) program.cut(c);
  compactNow({waitUs: holdUs, advances: () => isHolding && !isOfEarlierVersion(scene)}, scene, (revision) => {
    const how = watching.size === 0 ? '' : 'watches lose their connections, and before they can resume, ';
    action.did(`${how}the history is compacted up to revision ${revision}`, 'acting');
    if (isOfEarlierVersion(scene)) return action.endAfter(AFTER_COMPACTION_US);
    action.doubt = isHolding ? 'no watch was cancelled while it lasted' : `${action.who} has no watch`;
    if (!isHolding) return action.endAfter(AFTER_COMPACTION_US);
    port.at(port.nowUs() + AFTER_COMPACTION_US, () => awaitCancellation(scene));
  });
}

function awaitCancellation({activity, action}: ProgramScene): void {
  if (action.isOver) return;
  action.letGo();
  action.atEnd(
    activity.listen(({isCompacted}) => {
      if (isCompacted !== true || action.doubt === undefined) return;
      action.doubt = undefined;
      action.endAfter(0);
    }),
  );
  action.endAfter(RESUME_US);
}
