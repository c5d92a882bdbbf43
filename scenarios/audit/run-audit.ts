// scenarios/audit/run-audit.ts: the step `audit`: rounds of requests, and what happens to the members between them.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {type AuditPart, FIRST_AUDITED} from '../../cluster/setup/steps/audit-settings.ts';
import type {StepOf} from '../../cluster/setup/steps/steps.ts';
import type {AuthenticateResponse} from '../../server-core/etcdserverpb/auth-messages.ts';
import {withoutBugs} from '../../server-core/release/ledger/ledger.ts';
import {isSince} from '../../server-core/release/release.ts';
import {fixableBugsIn} from '../known-bugs/catalogue.ts';
import type {Audit, AuditedCluster} from './auditor.ts';
import {Auditor} from './auditor.ts';
import {AuditEnded} from './call-changes.ts';
import {callTo} from './calls.ts';
import {ClientAudit} from './clients.ts';
import {WrongResult} from './expect.ts';
import {HttpAudit} from './http.ts';
import {KeyAudit} from './keys.ts';
import {LeaseAudit} from './leases.ts';
import {LockAudit} from './locks.ts';
import {MaintenanceAudit} from './maintenance.ts';
import {MemberAudit} from './members.ts';
import {OldKeyAudit} from './old-keys.ts';
import {PART_TABLE} from './part-table.ts';
import {Parts} from './parts.ts';
import {withTriedHeaders} from './token-headers.ts';
import {UserAudit} from './users.ts';
import {WatchAudit} from './watches.ts';

const AUDITS: Readonly<Record<AuditPart, new (auditor: Auditor) => Audit>> = {
  keys: KeyAudit,
  watches: WatchAudit,
  leases: LeaseAudit,
  users: UserAudit,
  members: MemberAudit,
  http: HttpAudit,
  locks: LockAudit,
  maintenance: MaintenanceAudit,
  clients: ClientAudit,
};

/** Audits one part of the API while all other clients pause. Returns the first wrong result; undefined: there was none. */
export function* runAudit(env: Env, step: StepOf<'audit'>, cluster: AuditedCluster): Fiber<WrongResult | undefined> {
  const {part, only} = step;
  // Audits expect what the ledger says about a release, its bugs included. It lists the fixes of some known bugs as new behaviour.
  const {release, recorder} = cluster;
  const expected = recorder.hasExemptions ? release : withoutBugs(release, fixableBugsIn([release]));
  const random = env.random.stream(`audit of ${part} in ${cluster.release}`);
  const parts = new Parts(random, only, cluster.transcript?.newAudit());
  const auditor = new Auditor(env, parts, {...cluster, release: expected}, step);
  const isOld = !isSince(cluster.release, FIRST_AUDITED);
  const audit = isOld ? new OldKeyAudit(auditor) : new AUDITS[part](auditor);
  try {
    yield* auditor.perform({kind: 'traffic', flow: 'pause'});
    try {
      yield* makeRounds(auditor, audit, step, isOld);
    } catch (error) {
      if (!(error instanceof AuditEnded)) throw error;
      yield* auditor.aside(disableAuth(auditor));
    }
    yield* auditor.sync();
    yield* auditor.execute([{kind: 'traffic', flow: 'resume'}]);
    return undefined;
  } catch (error) {
    if (!(error instanceof WrongResult)) throw error;
    const wrong = auditor.answers.attributed(error);
    const {transcript} = cluster;
    if (transcript !== undefined) {
      transcript.failedInAudit = wrong.origin?.call?.transcribed();
      transcript.failedAuditCall = wrong.origin?.call?.name;
    }
    return yield* auditor.aside(withTriedHeaders(auditor, wrong));
  } finally {
    auditor.end();
  }
}

function* makeRounds(auditor: Auditor, audit: Audit, {part, rounds}: StepOf<'audit'>, isOld: boolean): Fiber<void> {
  const {parts, cluster} = auditor;
  for (let round = 0; round < rounds; round++) {
    // Old releases cannot move the leadership.
    const canMissOne = !isOld && cluster.running().length >= 3;
    yield* parts.optional('round', () =>
      canMissOne && auditor.oneIn(3) ? withoutFollower(auditor, audit) : beforeRestart(auditor, audit),
    );
  }
  yield* parts.needed('finish', () => finish(auditor, audit, part));
  auditor.checkSpeed();
}

/** An audit that ends early has not cleaned up, and the clients that follow it have no user. */
function* disableAuth(auditor: Auditor): Fiber<void> {
  const {root} = auditor.cluster.recorder;
  if (root === undefined) return;
  const login = yield* auditor.attempt(callTo('Auth/Authenticate', root), {});
  if (login.kind === 'error') return;
  yield* auditor.sync();
  yield* auditor.attempt(callTo('Auth/AuthDisable'), {token: (login.response as AuthenticateResponse).token});
}

function* finish(auditor: Auditor, audit: Audit, part: AuditPart): Fiber<void> {
  yield* audit.finish();
  for (const [name, row] of Object.entries(PART_TABLE))
    if (row.audit === part) yield* auditor.parts.optional(name, () => row.run(auditor));
}

/** A follower gets the changes of the round later, as entries or as a snapshot. Then it becomes the leader. */
function* withoutFollower(auditor: Auditor, audit: Audit): Fiber<void> {
  const {parts} = auditor;
  const all = auditor.cluster.running();
  const isAbsent = yield* parts.optional('absence', () => auditor.perform({kind: 'stop', member: 'follower'}));
  const [member = ''] = all.filter((name) => !auditor.cluster.running().includes(name));
  yield* parts.needed('requests', () => audit.round());
  const sinceUs = auditor.nowUs;
  if (isAbsent) yield* auditor.perform({kind: 'start', member});
  const leads = isAbsent && (yield* parts.optional('move', () => auditor.perform({kind: 'move-leader', to: member})));
  yield* parts.needed('review', () => audit.review(leads ? sinceUs : undefined));
}

/** All members read the changes of the round from their disks. */
function* beforeRestart(auditor: Auditor, audit: Audit): Fiber<void> {
  const {parts} = auditor;
  yield* parts.needed('requests', () => audit.round());
  const sinceUs = auditor.nowUs;
  const hasRestarted = yield* parts.optional('restart', () => auditor.restartAll());
  yield* parts.needed('review', () => audit.review(hasRestarted ? sinceUs : undefined));
}
