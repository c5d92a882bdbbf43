// cluster/clients/tls/holders.ts: the certificates that the members, the driver and the returning caller have at present, the two
// CRLs, and the files of all that. A change replaces the files in place, as etcd reads them for each handshake.
import {toBytes} from '../../../base/byte-string.ts';
import {CALLERS_HOST} from '../../../history/tls/attempt.ts';
import {
  type Certificate,
  type CrlForm,
  REVOKED_SERIALS,
  rootOf,
  SERIALS,
  trustedBy,
} from '../../../history/tls/certificate.ts';
import {type Side, settingsOf} from '../../../history/tls/settings.ts';
import {goodCertificate} from './callers.ts';
import {authorityPem, chainPem, crlOf, exported, keyPem} from './certificate.ts';
import {CERTIFIED_USERS} from './driver-tls.ts';
import {pathOf} from './tls-flags.ts';
import {sidesOf, type Tls} from './tls-schema.ts';

export type Files = Map<string, Uint8Array>;

/** What a holder has for one side. Both are the same certificate unless a member has files for its own connections. */
type Pair = Readonly<Record<'server' | 'client', Certificate>>;

interface Holder {
  /** One for each rotation, and the present ones last. */
  readonly history: Readonly<Record<Side, Pair>>[];
  /** Of its present process. */
  files: Files | undefined;
}

export interface Renewal {
  readonly notAfterMs?: number;
  readonly changesKey?: boolean;
}

export class Holders {
  private readonly tls: Tls;
  private readonly ipOf: (host: string) => string;
  private readonly holders = new Map<string, Holder>();
  private readonly lists: Record<Side, readonly number[]> = {
    client: Object.values(REVOKED_SERIALS.client),
    peer: Object.values(REVOKED_SERIALS.peer),
  };
  private crlForm: CrlForm | undefined;
  private nextSerial: number = SERIALS.first;

  constructor(tls: Tls, ipOf: (host: string) => string) {
    this.tls = tls;
    this.ipOf = ipOf;
  }

  readonly hostsOf = (host: string): string[] => (this.tls.addresses ? [host, this.ipOf(host)] : [host]);

  revoked(side: Side): readonly number[] {
    return this.lists[side];
  }

  /** All that it has had, and the present one last. */
  certificatesOf(name: string, side: Side, use: keyof Pair): Certificate[] {
    return this.holderOf(name).history.map((pairs) => pairs[side][use]);
  }

  /** From now on, these files have what the holder has. */
  keep(name: string, files: Files): void {
    this.holderOf(name).files = files;
    this.write(name);
  }

  renew(name: string, renewal: Renewal = {}): void {
    const holder = this.holderOf(name);
    holder.history.push(this.issue(name, holder.history, renewal));
    this.write(name);
  }

  /** Lists the certificates with which the holder connects to members. False: the members have no CRL for them. */
  revoke(name: string): boolean {
    const own: readonly Side[] = name === 'caller' ? sidesOf(this.tls) : [name === 'driver' ? 'client' : 'peer'];
    const sides = own.filter((side) => settingsOf(this.tls, side).hasCrl);
    for (const side of sides) {
      const present = this.certificatesOf(name, side, 'client').slice(-1);
      this.lists[side] = [...this.lists[side], ...present.map(({serial}) => serial)];
    }
    for (const holder of this.holders.keys()) this.write(holder);
    return sides.length > 0;
  }

  /** Undefined: valid ones in DER. */
  replaceCrls(form: CrlForm | undefined): void {
    this.crlForm = form;
    for (const holder of this.holders.keys()) this.write(holder);
  }

  private holderOf(name: string): Holder {
    return this.holders.getOrInsertComputed(name, () => ({history: [this.issue(name, [], {})], files: undefined}));
  }

  private issue(name: string, earlier: Holder['history'], {notAfterMs, changesKey}: Renewal): Record<Side, Pair> {
    const {tls} = this;
    const before = earlier.at(-1)?.client.server.key ?? 'first';
    const other = before === 'first' ? 'second' : 'first';
    const pairOf = (side: Side): Pair => {
      const common: Certificate = {
        ...this.subjectOf(name, side),
        issuer: rootOf(tls, side, tls.secondCa && earlier.length % 2 === 1 ? 2 : 1),
        key: changesKey === true ? other : before,
        serial: this.nextSerial++,
        ...(notAfterMs !== undefined && {notAfterMs}),
      };
      if (!tls.clientCertFiles) return {server: common, client: common};
      return {
        server: {...common, onlyFor: 'server'},
        client: {...common, onlyFor: 'client', serial: this.nextSerial++},
      };
    };
    return {client: pairOf('client'), peer: pairOf('peer')};
  }

  private subjectOf(name: string, side: Side): Certificate {
    const {tls} = this;
    if (name === 'caller') return goodCertificate(tls, side, this.hostsOf(CALLERS_HOST));
    if (name === 'driver') return {...goodCertificate(tls, side, []), commonName: ''};
    const own = goodCertificate(tls, side, [...this.hostsOf(name), `${name}.moved`]);
    // The gateway connects with this certificate. If a member took its name for a login, every caller would be root.
    return side === 'client' ? {...own, commonName: 'root'} : own;
  }

  private write(name: string): void {
    const {tls} = this;
    const {files, history} = this.holderOf(name);
    const pairs = history.at(-1);
    if (files === undefined || pairs === undefined) return;
    const saved = (pem: string): Uint8Array => toBytes(tls.exportedFiles ? exported(pem) : pem);
    // They share one serial number, so that all are revoked together.
    for (const commonName of name === 'driver' && tls.logins ? CERTIFIED_USERS : [])
      files.set(pathOf('client', `${commonName}.user.crt`), saved(chainPem({...pairs.client.client, commonName})));
    for (const side of sidesOf(tls)) {
      for (const use of ['server', 'client'] as const) {
        files.set(pathOf(side, `${use}.crt`), saved(chainPem(pairs[side][use])));
        files.set(pathOf(side, `${use}.key`), saved(keyPem(pairs[side][use])));
      }
      files.set(pathOf(side, 'ca.crt'), saved(trustedBy(tls, side).map(authorityPem).join('')));
      if (settingsOf(tls, side).hasCrl)
        files.set(pathOf(side, 'revoked.crl'), crlOf(this.lists[side], rootOf(tls, side, 1), this.crlForm));
    }
  }
}
