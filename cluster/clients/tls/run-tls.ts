// cluster/clients/tls/run-tls.ts: executes the field `tls` of a plan: it gives the members their flags and files, makes the
// changes at their times, and sends the callers once more when all faults have ended.

import {assert} from '../../../base/assert.ts';
import {noteOf} from '../../../history/notes.ts';
import {WALL_EPOCH_US} from '../../../sim/clock.ts';
import {type Phases, waitUntil} from '../../control/end/phases.ts';
import {noteIdleFault} from '../../control/faults/idle-faults.ts';
import type {Nemesis} from '../../control/faults/nemesis.ts';
import type {Members} from '../../control/members/members.ts';
import type {ClusterPort} from '../../port.ts';
import type {MemberTls} from '../../setup/member-tls.ts';
import type {Visit} from './attempts.ts';
import type {DriverTls} from './driver-tls.ts';
import {type Files, Holders} from './holders.ts';
import {listenersOf} from './listeners.ts';
import {CALLER_TIMEOUT_MS, Rounds} from './rounds.ts';
import {folderOf, plainListenersOf, tlsFlagsOf} from './tls-flags.ts';
import {CALLER_NAMES, type CertificateFault, type Tls, type TlsChange} from './tls-schema.ts';
import {Tunnel} from './tunnel.ts';

interface TlsScene {
  readonly port: ClusterPort;
  readonly members: Members;
  readonly nemesis: Nemesis;
  /** Of the build whose driver has the callers. */
  readonly release: string;
}

/** The callers end by themselves long before. */
const ROUND_US_MAX = 10 * CALLER_TIMEOUT_MS * 1_000;

/** Must be called before any member starts. Undefined: these members cannot have TLS, which the record then says. */
export function startTls(tls: Tls, scene: TlsScene): RunTls | undefined {
  const {listeners, machines, recorder} = scene.port;
  if (listeners === undefined || machines === undefined) {
    recorder.leftOut.add('tls');
    return undefined;
  }
  const run = new RunTls(tls, scene, new Holders(tls, (host) => machines.network.names.ipOf(host)));
  listeners.tls = run;
  return run;
}

export class RunTls implements MemberTls {
  /** Flags for the start of each member, from which the cluster learns where its own tools find HTTP. */
  readonly plainListeners: Readonly<Record<string, string>>;
  readonly tunnel: Tunnel;
  private readonly tls: Tls;
  private readonly scene: TlsScene;
  private readonly holders: Holders;
  private readonly rounds: Rounds;
  private isHealed = false;
  private hasDriver = false;
  private visited: string | undefined;

  constructor(tls: Tls, scene: TlsScene, holders: Holders) {
    const {port, nemesis, release} = scene;
    this.tls = tls;
    this.scene = scene;
    this.holders = holders;
    this.plainListeners = plainListenersOf(tls);
    this.tunnel = new Tunnel({tls, port, holders, release});
    const events = () => [...port.recorder.timeline, ...nemesis.unfinished];
    this.rounds = new Rounds({tls, port, holders, release, events});
    for (const change of tls.changes ?? []) port.at(change.atUs, () => this.isHealed || this.make(change));
  }

  launchOf(member: string, release: string, flags: Readonly<Record<string, string>>, files: Files) {
    this.holders.keep(member, files);
    return tlsFlagsOf(this.tls, release, flags);
  }

  /** From now on, changes reach the driver too. */
  forDriver(): DriverTls {
    const files: Files = new Map();
    this.holders.keep('driver', files);
    this.hasDriver = true;
    this.scene.port.recorder.leftOut.add('driver-tls').add('driver-tls-faults');
    return {flags: {'tls-dir': folderOf('client')}, files, logsIn: this.tls.logins === true};
  }

  private make(change: TlsChange): void {
    const {port, members} = this.scene;
    const name = change.kind === 'call' ? change.member : change.holder;
    const isMember = members.everyone.some((member) => member.name === name);
    if (!(isMember || name === 'caller' || (name === 'driver' && this.hasDriver)))
      noteIdleFault(port, `tls: ${change.kind} found no ${name}`);
    else if (change.kind === 'call') this.visit(change);
    else if (change.kind === 'rotate') this.rotate(name);
    else this.spoil(change);
  }

  private visit(visit: Visit): void {
    this.visited = visit.member;
    this.rounds.start([visit], false);
  }

  private rotate(holder: string): void {
    const {port} = this.scene;
    // A process that starts between the writes of a certificate and its key exits, and rightly so. The driver does
    // not show when it has started.
    const hasStarted = listenersOf(this.tls).every((listener) => port.listeners?.accepts(holder, listener.port));
    this.holders.renew(holder, {changesKey: hasStarted});
    this.note(holder, `gets a new certificate${hasStarted ? ' and key' : ''}`);
    port.trace.mark('tls: a certificate was rotated');
  }

  /** The holder gets a valid certificate when the fault ends. */
  private spoil({kind, holder, durationUs}: Extract<TlsChange, {durationUs: number}>): void {
    const {port, nemesis} = this.scene;
    // Certificates have whole seconds. The caller needs a moment in which it can still get a session.
    const rounded = holder === 'caller' ? Math.ceil : Math.floor;
    const notAfterMs = rounded((WALL_EPOCH_US + port.nowUs()) / 1_000_000) * 1_000;
    if (kind === 'expire') this.holders.renew(holder, {notAfterMs});
    else if (!this.holders.revoke(holder)) {
      noteIdleFault(port, `tls: the members have no CRL for the certificate of ${holder}`);
      return;
    }
    const fault: CertificateFault = `${kind}-certificate`;
    port.trace.mark(`nemesis: ${fault}`);
    if (holder !== 'caller') {
      // A timeline knows the driver by the name of its machine.
      const members = [holder === 'driver' ? 'clientv3' : holder];
      nemesis.hold({fault, members, detail: ''}, durationUs, () => this.holders.renew(holder));
      return;
    }
    // The cluster does not depend on the caller, so this is no fault, and it can last beyond the last round.
    this.note(holder, kind === 'expire' ? 'has a certificate that expires' : 'has its certificate revoked');
    port.at(port.nowUs() + durationUs, () => this.isHealed || this.rotate(holder));
  }

  private note(holder: string, what: string): void {
    const {port} = this.scene;
    const who = {caller: 'the caller "returning"', driver: 'the driver'}[holder] ?? holder;
    port.recorder.event(noteOf(port.nowUs(), holder, {kind: 'tls', text: `${who} ${what}`}));
  }

  /** No further change is made. The nemesis renews the certificates that faults have spoiled. */
  heal(): void {
    this.isHealed = true;
  }

  /** All callers visit one member, and the good one visits the others. False: the run has ended before. */
  *finish(): Phases<boolean> {
    const {port, members} = this.scene;
    const serving = members.all.filter(({isWanted, name}) => isWanted && port.serving.includes(name));
    if (serving.length === 0) return true;
    // The returning caller has sessions with the member that it has visited.
    const {name: member} = serving.find(({name}) => name === this.visited) ?? port.random('callers').pick(serving);
    const visits: Visit[] = [
      {member, callers: this.tls.callers ?? CALLER_NAMES},
      ...serving.flatMap(({name}): Visit[] =>
        name === member ? [] : [{member: name, callers: ['good'], isBrief: true}],
      ),
    ];
    if (!(yield* this.calmRound(visits))) return false;
    const {lastCrl: crl} = this.tls;
    if (crl === undefined) return true;
    this.holders.replaceCrls(crl);
    const goesOn = yield* this.calmRound([{member, callers: ['good', 'revoked'], isBrief: true, crl}]);
    this.holders.replaceCrls(undefined);
    return goesOn;
  }

  private *calmRound(visits: readonly Visit[]): Phases<boolean> {
    const {port} = this.scene;
    const ended = this.rounds.start(visits, true);
    if ((yield* waitUntil(port, () => ended.ready(), {limitUs: ROUND_US_MAX})) === 'run-ended') return false;
    const exit = ended.ready() ? ended.take() : undefined;
    assert(exit === 'exit code 0', 'the callers end by themselves', {exit});
    return true;
  }
}
