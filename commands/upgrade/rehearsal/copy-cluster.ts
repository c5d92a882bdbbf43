// commands/upgrade/rehearsal/copy-cluster.ts: real members on copies of the user's data. It runs inside the network namespace only.
import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {closeSync, openSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {must} from '../../../base/assert.ts';
import {lastWordsIn, reasonIn} from '../../../cluster/binary/last-words.ts';
import type {CertificateFiles} from '../../../cluster/real/certificate.ts';
import {writeCertificate} from '../../../cluster/real/certificate.ts';
import {childEnvironment} from '../../../cluster/real/direct.ts';
import type {Endpoint} from '../../../cluster/real/endpoint.ts';
import {CallRejected, EndpointFailed, hostOf, portOf} from '../../../cluster/real/endpoint.ts';
import {isPortTaken} from '../../../cluster/real/free-ports.ts';
import {occupy} from '../../../cluster/real/namespace.ts';
import type {UserFlags} from '../flags.ts';
import {flagsOfCopy} from './copy-flags.ts';
import type {Copy, RehearsalFailure, RehearsalJob} from './job.ts';

const LOOPBACK = '127.0.0.1';
const FIRST_PORT = 12_000;
const LOOK_AGAIN_MS = 100;
const ANSWER_MS = 2_000;
/** A member that ends like this was ended by the machine. */
const OF_THIS_MACHINE = /^SIGKILL$|no space left on device|cannot allocate memory|out of memory|too many open files/;

export interface CopyMember extends Copy {
  readonly endpoint: Endpoint;
  /** Of its next start, like the flags. */
  release: string;
  /** The user's. */
  flags: UserFlags;
  /** Those that steps have added; they replace the user's. */
  added: UserFlags;
  process?: ChildProcess | undefined;
  /** It is being stopped or removed. */
  mayEnd?: boolean;
}

/** What ends a rehearsal. */
export class RehearsalFailed extends Error {
  readonly facts: Pick<RehearsalFailure, 'exit' | 'isUndecided'>;
  constructor(message: string, facts: RehearsalFailed['facts'] = {}) {
    super(message);
    this.facts = facts;
  }
}

export class CopyCluster {
  members: CopyMember[];
  private readonly job: RehearsalJob;
  private readonly addresses: ReadonlyMap<string, string>;
  private readonly certificate: CertificateFiles;
  private readonly ports: Set<number>;
  /** The first member that has exited on its own. */
  private exited: RehearsalFailed | undefined;

  /** Throws NotIsolated; so no member can start outside. */
  constructor(job: RehearsalJob, release: string) {
    const urls = job.copies.flatMap(({peerUrls}) => peerUrls.map((url) => new URL(url)));
    this.addresses = occupy(job.outer, [LOOPBACK, ...urls.map(hostOf)], job.folder);
    this.job = job;
    this.ports = new Set(urls.map(portOf));
    // A cluster with authentication has the user root. Its certificate takes the place of the password, so the data stays as it is.
    this.certificate = writeCertificate(job.folder, 'root', [...new Set([...this.addresses].flat())]);
    this.members = job.copies.map((copy) => ({
      ...copy,
      endpoint: this.newEndpoint(),
      release,
      flags: job.flags,
      added: {},
    }));
  }

  private newUrl(protocol: string): URL {
    let port = FIRST_PORT;
    while (this.ports.has(port)) port++;
    this.ports.add(port);
    return new URL(`${protocol}//${LOOPBACK}:${port}`);
  }

  private newEndpoint(): Endpoint {
    const [cert, key] = [this.certificate.cert, this.certificate.key].map((path) => readFileSync(path));
    return {url: this.newUrl('https:'), tls: {ca: cert, cert, key}, dialMs: ANSWER_MS, commandMs: ANSWER_MS};
  }

  /** A machine with an empty directory and the flags of `old`. */
  newMachine(old: CopyMember, release: string): CopyMember {
    const peerUrl = this.newUrl(new URL(must(old.peerUrls[0], 'a member has a peer URL')).protocol);
    const name = `new-${peerUrl.port}`;
    const endpoint = this.newEndpoint();
    const urls = {peerUrls: [peerUrl.origin], clientUrls: [endpoint.url.origin]};
    return {name, dataDir: join(this.job.folder, name), ...urls, endpoint, release, flags: old.flags, added: old.added};
  }

  /** `others`: all other members, if it joins them. */
  start(member: CopyMember, others: readonly Pick<Copy, 'name' | 'peerUrls'>[] = []): void {
    const {name, release} = member;
    const logPath = `${member.dataDir}.log`;
    const log = openSync(logPath, 'w');
    // Go's own resolver reads /etc/hosts. That of the C library can call a service of the machine.
    const env = {...childEnvironment(), GODEBUG: 'netdns=go'};
    const args = Object.entries(this.flagsOf(member, others)).map(([flag, text]) => `--${flag}=${text}`);
    const binary = must(this.job.binaries[release], 'each release has a binary', {release});
    const child = spawn(binary, args, {stdio: ['ignore', log, log], cwd: this.job.folder, env});
    closeSync(log);
    Object.assign(member, {process: child, mayEnd: false});
    child.once('error', ({message}) => {
      this.exited ??= new RehearsalFailed(message, {isUndecided: true});
    });
    child.once('exit', (code, signal) => {
      member.process = undefined;
      if (member.mayEnd) return;
      const words = signal === 'SIGKILL' ? '' : reasonIn(lastWordsIn(readFileSync(logPath, 'utf8')));
      const message = words || (signal ?? `exit code ${code}`);
      const isOurs = OF_THIS_MACHINE.test(message) || isPortTaken(message);
      this.exited ??= new RehearsalFailed(`${name} on ${release} exits with "${message}"`, {
        exit: {release, message},
        ...(isOurs ? {isUndecided: true} : {}),
      });
    });
  }

  private flagsOf(member: CopyMember, others: readonly Pick<Copy, 'name' | 'peerUrls'>[]): UserFlags {
    const {name, dataDir, peerUrls, clientUrls, endpoint, release, flags, added} = member;
    const {cert, key} = this.certificate;
    const tls = {'cert-file': cert, 'key-file': key, 'trusted-ca-file': cert, 'client-cert-auth': 'true'};
    const peerTls = Object.fromEntries(Object.entries(tls).map(([flag, text]) => [`peer-${flag}`, text]));
    const listened = peerUrls.map((text) => {
      const url = new URL(text);
      const address = this.addresses.get(hostOf(url)) ?? LOOPBACK;
      return `${url.protocol}//${address.includes(':') ? `[${address}]` : address}:${portOf(url)}`;
    });
    return {
      ...flagsOfCopy(release, flags, this.certificate),
      ...flagsOfCopy(release, added, this.certificate),
      name,
      'data-dir': dataDir,
      'listen-peer-urls': [...new Set(listened)].join(),
      'initial-advertise-peer-urls': peerUrls.join(),
      'listen-client-urls': endpoint.url.origin,
      'advertise-client-urls': clientUrls.join(),
      'initial-cluster': [member, ...others].flatMap((one) => one.peerUrls.map((url) => `${one.name}=${url}`)).join(),
      'initial-cluster-state': 'existing',
      ...tls,
      ...(peerUrls.some((url) => url.startsWith('https:')) ? peerTls : {}),
    };
  }

  /** As systemd and the kubelet do it: SIGTERM, and SIGKILL if that takes too long. */
  async stop(member: CopyMember): Promise<void> {
    this.requireNoExit();
    const child = member.process;
    if (child === undefined) return;
    member.mayEnd = true;
    const timer = setTimeout(() => child.kill('SIGKILL'), this.job.withinMs);
    child.kill('SIGTERM');
    await once(child, 'exit');
    clearTimeout(timer);
  }

  requireNoExit(): void {
    if (this.exited !== undefined) throw this.exited;
  }

  /** Repeats `attempt` while it throws the error of a request, or CallRejected. `what` says what did not happen. */
  async until<T>(what: string, attempt: () => Promise<T>): Promise<T> {
    const {withinMs} = this.job;
    for (const endMs = Date.now() + withinMs; ; await sleepMs(LOOK_AGAIN_MS)) {
      this.requireNoExit();
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof CallRejected || error instanceof EndpointFailed)) throw error;
        this.requireNoExit();
        if (Date.now() > endMs)
          throw new RehearsalFailed(`${what} within ${Math.round(withinMs / 1000)} s: ${error.message}`);
      }
    }
  }
}
