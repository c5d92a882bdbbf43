// cluster/clients/tls/rounds.ts: starts the callers for one round of requests, and judges each result as it is printed.
import {z} from 'zod';
import {assert, must} from '../../../base/assert.ts';
import {toBytes} from '../../../base/byte-string.ts';
import type {Promised} from '../../../base/env/sync.ts';
import {isAnswered, judgeAttempt} from '../../../checkers/tls/judge-attempt.ts';
import {errorKindSchema} from '../../../history/error-kinds.ts';
import {noteOf} from '../../../history/notes.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import type {Attempt, Circumstances, Moment, Result} from '../../../history/tls/attempt.ts';
import {CALLERS_HOST, isOfGateway} from '../../../history/tls/attempt.ts';
import {SimulatedCluster} from '../../engines/simulated/simulated-cluster.ts';
import type {ClusterPort} from '../../port.ts';
import {addressOf, attemptsOf, inputOf, type Visit} from './attempts.ts';
import type {Holders} from './holders.ts';
import type {Tls} from './tls-schema.ts';

const INPUT = '/callers.json';
/** Shorter than the 10 s after which etcd gives up a handshake, so a silent connection that blocks the others shows. */
export const CALLER_TIMEOUT_MS = 8_000;
/** A process can see its clock a little differently from its machine. */
const CLOCK_MARGIN_MS = 100;

const lineSchema = z.object({
  index: z.int(),
  status: z.int(),
  grpcStatus: z.string(),
  error: z.string(),
  errorKind: errorKindSchema.optional(),
  serial: z.int(),
  session: z.string(),
});

export interface RoundsPlace {
  readonly tls: Tls;
  readonly port: ClusterPort;
  readonly holders: Holders;
  /** Its build has a driver. */
  readonly release: string;
  /** With the faults that have not ended. */
  events(): readonly TimelineEvent[];
}

/** An attempt, and what was true when its round began. */
interface Begun {
  readonly attempt: Attempt;
  readonly atUs: number;
  readonly moment: Moment;
  readonly certificateCount: number;
  readonly isCalm: boolean;
  /** Another connection to its listener stays open, and never begins a handshake. */
  readonly isBesideSilent: boolean;
}

export class Rounds {
  private readonly place: RoundsPlace;
  /** By the address and the caller's certificate. */
  private readonly sessions = new Map<string, string>();
  /** One defect of a listener shows with many callers. */
  private readonly reported = new Set<string>();

  constructor(place: RoundsPlace) {
    this.place = place;
  }

  /** It ends a round that still lasts. `isCalm`: all faults have ended, and these members serve clients. */
  start(visits: readonly Visit[], isCalm: boolean): Promised<string> {
    const {tls, port, holders, release} = this.place;
    const atUs = port.nowUs();
    const all = visits.flatMap((visit) => attemptsOf(tls, holders, visit, this.hasAuthSince(atUs)));
    // The gateway then rejects the certificate of its own member.
    const avoidsGateway = tls.clientHostnames !== undefined && port.recorder.exemptions !== false;
    if (avoidsGateway) port.recorder.leftOut.add('gateway-with-hostnames');
    const attempts = all.filter(({request}) => !(avoidsGateway && isOfGateway(request)));
    const silent = [...new Set(attempts.filter(({member}) => member === visits[0]?.member).map(addressOf))];
    const begun = attempts.map((attempt): Begun => {
      const moment = this.momentOf(attempt, -CLOCK_MARGIN_MS);
      const isBesideSilent = silent.includes(addressOf(attempt));
      return {attempt, atUs, moment, certificateCount: this.serialsOf(attempt).length, isCalm, isBesideSilent};
    });
    const input = {
      timeoutMs: CALLER_TIMEOUT_MS,
      silent,
      attempts: attempts.map((attempt) => inputOf(attempt, this.sessions.get(sessionNameOf(attempt)))),
    };
    let [resultCount, answerCount] = [0, 0];
    const {ended} = must(port.guests, 'the members are binaries').start({
      host: CALLERS_HOST,
      release,
      program: 'driver',
      args: ['callers', INPUT],
      givenFiles: new Map([[INPUT, toBytes(JSON.stringify(input))]]),
      printed: (line) => {
        // A race detector prints its reports here too.
        if (!line.startsWith('{')) return;
        const {index, session, ...result} = lineSchema.parse(JSON.parse(line));
        const own = must(begun[index], 'the callers make only the given attempts');
        if (session !== '') this.sessions.set(sessionNameOf(own.attempt), session);
        this.judge(own, result);
        if (isAnswered(own.attempt, result)) answerCount++;
        if (++resultCount === attempts.length) this.note(visits, `${answerCount} of ${resultCount}`);
      },
    });
    return ended;
  }

  private note([first]: readonly Visit[], share: string): void {
    const {port} = this.place;
    assert(first !== undefined, 'a round with results has visited a member');
    const text = `callers have tried the listeners of ${first.member}: ${share} requests were answered`;
    port.recorder.event(noteOf(port.nowUs(), first.member, {kind: 'tls', text}));
  }

  private judge(begun: Begun, result: Result): void {
    const {tls, port} = this.place;
    const {attempt} = begun;
    port.trace.mark(`tls: a caller was ${isAnswered(attempt, result) ? 'answered' : 'not answered'}`);
    const around = this.circumstancesOf(begun);
    for (const found of judgeAttempt(tls, attempt, result, around)) {
      const isBesideSilent = around.mayBeBlocked === true;
      const failed = {...begun.moment, message: found.message, attempt, isBesideSilent};
      if (port instanceof SimulatedCluster) port.transcript?.attempts.push(failed);
      const kind = `${found.rule} ${attempt.listener.name}`;
      if (!this.reported.has(kind)) port.recorder.report({...found, ...port.place()});
      this.reported.add(kind);
    }
  }

  private circumstancesOf({attempt, atUs, moment, certificateCount, isCalm, isBesideSilent}: Begun): Circumstances {
    const {port} = this.place;
    const {member} = attempt;
    const events = this.place.events();
    const hadFault = (kind: string, sinceUs: number): boolean =>
      events.some(
        (one) => one.kind === 'fault' && one.fault === kind && one.members.includes(member) && one.atUs >= sinceUs,
      );
    const hasEnded = events.some((one) => one.kind === 'stop' && one.member === member && one.atUs >= atUs);
    return {
      moments: hadFault('clock', atUs) ? [] : [moment, this.momentOf(attempt, CLOCK_MARGIN_MS)],
      serials: this.serialsOf(attempt).slice(certificateCount - 1),
      isCalm: isCalm && !hasEnded && port.stateOf(member).kind === 'serving',
      hasGatewayPaused: hadFault('expire-certificate', 0),
      hasAuth: this.hasAuthSince(atUs),
      mayBeBlocked: isBesideSilent && port.nowUs() - atUs >= CALLER_TIMEOUT_MS * 1_000,
    };
  }

  private momentOf({member, listener}: Attempt, byMs: number): Moment {
    const {port, holders} = this.place;
    const {clock} = must(port.machines, 'the clock is virtual').machine(member);
    return {wallMs: clock.wallUs() / 1_000 + byMs, revoked: holders.revoked(listener.side ?? 'client')};
  }

  private serialsOf({member, listener}: Attempt): number[] {
    return this.place.holders.certificatesOf(member, listener.side ?? 'client', 'server').map(({serial}) => serial);
  }

  /** Is it certain that authentication has been enabled from that time until now? */
  private hasAuthSince(sinceUs: number): boolean {
    const {calls, timeline} = this.place.port.recorder;
    const enabled = calls.findLast(
      ({method, outcome, returnUs = sinceUs}) =>
        method === 'Auth/AuthEnable' && outcome.kind === 'ok' && returnUs < sinceUs,
    );
    if (enabled === undefined) return false;
    const mayDisable = calls.some(
      ({method, outcome, returnUs = enabled.callUs}) =>
        method === 'Auth/AuthDisable' &&
        (returnUs >= enabled.callUs || (outcome.kind === 'error' && outcome.effect === 'unknown')),
    );
    return !mayDisable && !timeline.some(mayReplaceData);
  }
}

const sessionNameOf = (attempt: Attempt): string => `${addressOf(attempt)} ${attempt.offer?.certificate?.serial}`;

/** A member can then have the data from before authentication was enabled. */
const mayReplaceData = (event: TimelineEvent): boolean =>
  event.kind === 'note' &&
  event.about?.kind === 'step' &&
  ['snapshot-restore', 'backup-restore', 'force-new-cluster'].includes(event.about.step.kind);
