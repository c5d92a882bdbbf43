// commands/serve/session/moment.ts: one moment of a recorded run on real ports. Each member has a stand-in in a world of its own, which answers for it.
import {must} from '../../../base/assert.ts';
import {Gate} from '../../../cluster/clients/outside/gate.ts';
import {SimulatedCluster} from '../../../cluster/engines/simulated/simulated-cluster.ts';
import {ClientPort} from '../../../server-core/api/client-port.ts';
import {messageLimitOf} from '../../../server-core/api/message-limit.ts';
import {LISTENER_PORTS} from '../../../server-core/server/listeners.ts';
import type {ListenOptions} from '../api.ts';
import {Front} from '../front/front.ts';
import {MemberPorts, reachable} from './member-ports.ts';
import {PacedTime} from './paced-time.ts';
import {type MomentWanted, recordedMoment} from './recorded-moment.ts';
import {REQUEST_BYTES_MAX, StillServices} from './still-services.ts';

export interface MomentMember {
  readonly name: string;
  readonly release: string;
  readonly clientUrl: string;
  /** It is read as its next start finds it, before it hears from another member. */
  readonly wasDown: boolean;
  readonly wasLeader: boolean;
  /** Undefined: it cannot be read, and `notes` say why. */
  readonly revision: number | undefined;
}

export interface ServedMoment {
  readonly atUs: number;
  readonly members: readonly MomentMember[];
  /** Of the members that can be read. */
  readonly endpoints: readonly string[];
  /** What the user should know, in sentences. */
  readonly notes: readonly string[];
  close(): Promise<void>;
}

/** `path`: the record of a plan, a case or a served run, or a journal. Throws InputError. */
export async function serveMoment(path: string, at: MomentWanted, options: ListenOptions = {}): Promise<ServedMoment> {
  const moment = await recordedMoment(path, at);
  const world = new SimulatedCluster({seed: 1});
  const time = new PacedTime(world.sim.kernel);
  const gate = new Gate({host: (name) => world.host(name), machines: undefined});
  const front = new Front((input) => time.soon(() => gate.apply(input)));
  gate.onOutput(front.take);
  const ports = await MemberPorts.reserve(front, options);
  const urlOf = (name: string): string => reachable(must(ports.urlsOf(name, {}).client?.[0], 'a client URL'));
  const close = (): Promise<void> => {
    time.close();
    return ports.close();
  };
  // A mistake of ours must end the process, and not leave clients waiting.
  const fail = (error: unknown): void => void close().then(() => Promise.reject(error));
  time.hooks = {beforeEvents: () => undefined, afterEvents: () => undefined, failed: fail};
  world.sim.onProcessEnd((_machine, _process, end) => end.how === 'panic' && fail(end.error));
  try {
    for (const member of moment.members) {
      world.program(member.name, 'stand-in', (env) => {
        const services = new StillServices(env, member, moment, urlOf);
        const port = new ClientPort(env, services, messageLimitOf(member.release, REQUEST_BYTES_MAX));
        return port.serve(env.network.listen(LISTENER_PORTS.client));
      });
      await ports.open(member.name, {}, ['client']);
    }
  } catch (error) {
    await close();
    throw error;
  }
  time.pace();
  const members = moment.members.map(({name, release, wasDown, server}) => ({
    name,
    release,
    clientUrl: urlOf(name),
    wasDown,
    wasLeader: !wasDown && typeof server !== 'string' && server.isLeader,
    revision: typeof server === 'string' ? undefined : server.applier.store.currentRevision,
  }));
  const unread = moment.members.flatMap(({name, server}) =>
    typeof server === 'string' ? [`${name} cannot be read: ${server}.`] : [],
  );
  const endpoints = members.flatMap(({revision, clientUrl}) => (revision === undefined ? [] : [clientUrl]));
  return {atUs: moment.atUs, members, endpoints, notes: [...moment.notes, ...unread], close};
}
