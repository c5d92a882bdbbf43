// tools/drop-in/main.ts: one simulated member as a process with etcd's command line, a real data directory and real ports; build.ts makes the executable.
// It is not deterministic, has no faults and no checks, and cannot be in one cluster with real members.
import {writeSync} from 'node:fs';
import type {Env} from '../../base/env/env.ts';
import {type Fiber, NEVER, until} from '../../base/env/fiber.ts';
import type {Connection} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import {InputError} from '../../base/input-error.ts';
import {Gate} from '../../cluster/outside/gate.ts';
import type {Host} from '../../cluster/port.ts';
import {Front} from '../../commands/serve/front/front.ts';
import {limitsOfFlags} from '../../commands/serve/front/http2-limits.ts';
import {tlsOfFlags} from '../../commands/serve/front/tls.ts';
import {formatLogLine} from '../../deployment/files/log-format.ts';
import type {AnyServer} from '../../server-core/api/etcd-program.ts';
import {memberProgram} from '../../server-core/api/etcd-program.ts';
import {FlagRefusal} from '../../server-core/release/flag-refusal.ts';
import type {ServerConfig} from '../../server-core/server/config.ts';
import {qualifyServerConfig} from '../../server-core/server/config.ts';
import {isOfFlagPackage, lastLines} from '../../server-core/server/last-lines.ts';
import {listenersOf} from '../../server-core/server/listeners.ts';
import type {LogLine} from '../../server-core/server/member-log.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import {World} from '../../sim/world.ts';
import {listIn, memberOf, readCommandLine} from './command-line.ts';
import {Gofail} from './gofail.ts';
import {dialPeer, listenToPeers} from './peers.ts';
import {type Inject, isLoopback} from './real-connection.ts';
import {REAL_DISK} from './real-disk.ts';
import {runInRealTime} from './real-time.ts';
import {ServiceConnection} from './service-connection.ts';

const MACHINE = 'm1';
/** Real sockets and disks take their own time. */
const WITHOUT_DELAYS = {
  scheduling: {starvedOneIn: 0},
  link: {latencyUsMin: 1, latencyUsSpread: 0, tailOneIn: 0, bytesPerUs: 10_000},
};

const say = (line: string): void => void writeSync(2, `${line}\n`);

/** A URL for all addresses gets only that of loopback. Throws InputError for another one. */
function onLoopback(url: string): string {
  const local = url.replace('//0.0.0.0:', '//127.0.0.1:');
  if (local.startsWith('unix') || isLoopback(local.replace(/^\w+:\/\/|\/$/g, ''))) return local;
  throw new InputError(`${url}: this binary listens only on loopback`);
}

/** The same, but for the disk, other members and the discovery service. The ports for clients stay simulated, and the gate reaches them. */
function realEnv(env: Env, config: ServerConfig, flags: Flags, inject: Inject): Env {
  const peerUrl = onLoopback(listIn(flags['listen-peer-urls'])[0] ?? '');
  const services = (config.discovery?.endpoints ?? []).map((url) => new URL(url));
  function* dial(address: string, timeoutUs: number): Fiber<Connection> {
    const service = services.find(({host}) => host === address);
    if (service === undefined) return yield* dialPeer(env, peerUrl.replace(/(?<=\/\/).*/, address), timeoutUs, inject);
    if (!isLoopback(address)) throw new NetworkError('refused', address);
    return new ServiceConnection(service, flags, inject);
  }
  const listen = (port: number) =>
    port === config.peerPort ? listenToPeers(peerUrl, inject) : env.network.listen(port);
  const failpoints = new Gofail(env.clock, process.env);
  return {...env, disk: REAL_DISK, failpoints, network: {host: MACHINE, listen, dial}};
}

/** The machine from which the gate connects. */
function hostIn(world: World, name: string): Host {
  let own: Env;
  world.addMachine(name).start('gate', function* (env) {
    own = env;
    yield* until(NEVER);
  });
  return {name, spawn: (label, program) => void own.spawn(label, program(own))};
}

async function run(release: string, flags: Flags): Promise<void> {
  const {config: given, ignored} = memberOf(release, flags);
  let latest: LogLine | string | undefined;
  const log = (line: LogLine | string): void => {
    latest = line;
    const text = formatLogLine({member: MACHINE, release, flags, atUs: 0, wallUs: Date.now() * 1000, line});
    if (text !== undefined) say(text);
  };
  if (flags['listen-peer-urls']?.startsWith('https:')) ignored.push('TLS between members');
  for (const reason of ignored) log({level: 'warn', caller: 'etcdsim', message: `ignored: ${reason}`});
  const config = qualifyServerConfig({...given, log});
  const world = new World({seed: Math.floor(Math.random() * 2 ** 48), ...WITHOUT_DELAYS});
  const machine = world.addMachine(MACHINE);
  machine.clock.stepWall(Date.now() * 1000 - machine.clock.wallUs());
  const inject = runInRealTime(world, machine);
  const gate = new Gate({host: (name) => hostIn(world, name), machines: undefined});
  const front = new Front((input) => inject(() => gate.apply(input)));
  gate.onOutput(front.take);
  for (const {name, urls} of listenersOf(release, flags).filter(({name}) => name !== 'peer'))
    for (const url of urls)
      await front.listen(MACHINE, name, onLoopback(url), tlsOfFlags(flags, name), limitsOfFlags(flags));
  let server: AnyServer | undefined;
  world.onProcessEnd((_machine, _process, end) => {
    const {how} = end;
    if (end.how === 'panic') {
      const {error} = end;
      const lines = lastLines(error, {config, hadStarted: server !== undefined, latest});
      if (lines.length === 0) console.error(error);
      for (const line of lines) log(line);
    }
    // The last responses leave first.
    setTimeout(() => process.exit(how !== 'panic' ? 0 : typeof latest === 'string' ? 2 : 1), 5);
  });
  const program = (env: Env) =>
    memberProgram(realEnv(env, config, flags, inject), config, (started) => {
      server = started;
    });
  inject(() => machine.start('etcd', program));
  const stop = (): void => inject(() => (server === undefined ? machine.kill() : server.stop()));
  process.on('SIGTERM', stop).on('SIGINT', stop);
}

try {
  const [release = '', ...args] = process.argv.slice(2);
  await run(release, readCommandLine(release, args, process.env));
} catch (error) {
  if (!(error instanceof InputError || error instanceof FlagRefusal)) throw error;
  say(error.message);
  process.exit(isOfFlagPackage(error.message) ? 2 : 1);
}
