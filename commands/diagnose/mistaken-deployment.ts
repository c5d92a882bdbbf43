// commands/diagnose/mistaken-deployment.ts: starts binaries with mistakes that the options of a case would reject.
import type {KeyObject} from 'node:crypto';
import {argumentsOf} from '../../cluster/engines/binary/real-flags.ts';
import {derivedKey} from '../../cluster/engines/binary/x509/derived-key.ts';
import {issued, type Limits} from '../../cluster/engines/binary/x509/reissue.ts';
import type {Deployment, Launch, MemberStart} from '../../cluster/setup/deployment.ts';
import {formsIn} from '../../server-core/release/flag-forms.ts';
import type {BadCertificate, Mistake} from './trouble.ts';

const keyFor = (name: string): KeyObject => derivedKey('P-256', name);
const authority = (commonName: string) => ({commonName, key: keyFor(commonName)});

function peerFiles({machine, names}: MemberStart, fault: BadCertificate | undefined): Record<string, string> {
  const ours = authority('trusted');
  const [issuer, key] = [fault === 'other-ca' ? authority('other') : ours, keyFor(machine)];
  const address = names.ipOf(machine);
  // A member compares the address from which a peer connects with its certificate.
  names.sources.set(machine, address);
  const hosts = fault === 'other-name' ? ['other'] : fault === 'no-name' ? ['192.0.2.1'] : [machine, address];
  const limits: Limits = {
    ...(fault === 'expired' && {notAfterMs: Date.UTC(2000, 0)}),
    ...(fault === 'server-only' && {onlyFor: 'server'}),
  };
  return {
    'peer-trusted-ca-file': issued(ours.commonName, {key: ours.key, issuer: ours}).toString(),
    'peer-cert-file': issued(machine, {key, issuer, hosts}, limits).toString(),
    'peer-key-file': String((fault === 'other-key' ? keyFor('other') : key).export({type: 'pkcs8', format: 'pem'})),
  };
}

export class MistakenDeployment implements Deployment {
  readonly hasPeerTls: boolean;
  readonly tokenFor = undefined;
  /** Both by machine. */
  readonly mistakes = new Map<string, Mistake>();
  readonly logs = new Map<string, string>();

  constructor(hasPeerTls: boolean) {
    this.hasPeerTls = hasPeerTls;
  }

  printed(machine: string, text: string): void {
    this.logs.set(machine, (this.logs.get(machine) ?? '') + text);
  }

  launchOf(start: MemberStart): Launch {
    const {flags: changes, word, variables = {}, certificate} = this.mistakes.get(start.machine) ?? {};
    const texts = {file: 'no folder and no certificate', ...(this.hasPeerTls && peerFiles(start, certificate))};
    const ofTls = Object.keys(texts).flatMap((name) => (name === 'file' ? [] : [[name, `/etcdsim/${name}`]]));
    const ofRelease = Object.entries(start.flags)
      .flatMap(([name, text]) => formsIn(start.release, {name, text}))
      .map(({name, text}) => [name, text]);
    const flags = Object.entries<string | undefined>({...Object.fromEntries([...ofRelease, ...ofTls]), ...changes});
    const given = Object.fromEntries(flags.flatMap(([name, text]) => (text === undefined ? [] : [[name, text]])));
    return {
      args: [...argumentsOf(given), ...(word === undefined ? [] : [word])],
      variables,
      files: new Map(Object.entries(texts).map(([name, text]) => [`/etcdsim/${name}`, Buffer.from(text)])),
    };
  }
}
