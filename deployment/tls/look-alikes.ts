// deployment/tls/look-alikes.ts: the user's certificates with keys that etcdsim has. Equal keys stay equal, and a
// chain that holds or is broken among the originals is so among the look-alikes.
import type {KeyObject, X509Certificate} from 'node:crypto';
import {InputError} from '../../base/input-error.ts';
import {derivedKey, type KeyKind, kindOf} from '../../cluster/engines/binary/x509/derived-key.ts';
import {type Issuer, issued, reissued} from '../../cluster/engines/binary/x509/reissue.ts';

export interface Identity {
  /** Its own certificate first. */
  readonly chain: readonly X509Certificate[];
  readonly key: KeyObject;
}

function authority(commonName: string): Required<Issuer> & {readonly certificate: X509Certificate} {
  const issuer = {commonName, key: derivedKey('P-256', commonName)};
  return {...issuer, certificate: issued(commonName, {key: issuer.key, issuer})};
}

function keyLike({publicKey, subject}: X509Certificate): KeyObject {
  const kind = kindOf(publicKey);
  if (kind === undefined)
    throw new InputError(
      `--binary: the certificate ${JSON.stringify(subject)} has a kind of key that Go's TLS lacks; replace it`,
    );
  return derivedKey(kind, publicKey.export({type: 'spki', format: 'der'}).toString('hex'));
}

export class LookAlikes {
  private readonly originals: readonly X509Certificate[];
  /** For new machines and etcdctl. Every member trusts it. */
  private readonly ours = authority('etcdsim');
  /** In place of all issuers that are in none of the files. */
  private readonly unread = authority('etcdsim, for a CA that was not read');

  /** `originals`: all that were read. */
  constructor(originals: readonly X509Certificate[]) {
    this.originals = originals;
  }

  issuerOf(certificate: X509Certificate): X509Certificate | undefined {
    return this.originals.find((one) => one.subject === certificate.issuer && certificate.verify(one.publicKey));
  }

  private twinOf(original: X509Certificate): X509Certificate {
    const issuer = this.issuerOf(original);
    return reissued(original, {key: keyLike(original), issuer: issuer ? {key: keyLike(issuer)} : this.unread});
  }

  /** For the member that has this chain. */
  same(own: X509Certificate, others: readonly X509Certificate[]): Identity {
    return {chain: [own, ...others].map((one) => this.twinOf(one)), key: keyLike(own)};
  }

  /** For another machine, whose certificate is made in the same way. */
  similar(model: X509Certificate, others: readonly X509Certificate[], hosts: readonly string[]): Identity {
    const {key, chain} = this.same(model, others);
    const found = this.issuerOf(model);
    const issuer = found === undefined || found.publicKey.equals(model.publicKey) ? this.ours : {key: keyLike(found)};
    return {chain: [reissued(model, {key, issuer, hosts}), ...chain.slice(1)], key};
  }

  /** Where there is no original. */
  made(commonName: string, hosts: readonly string[], kind: KeyKind = 'P-256'): Identity {
    const key = derivedKey(kind, 'without an original');
    return {chain: [issued(commonName, {key, issuer: this.ours, hosts})], key};
  }

  /**
   * In place of a file of trusted CAs; if that was not read, every issuer is trusted. The originals stay, for members
   * with their own keys. A bundle can have hundreds of CAs, so only those that matter get a look-alike.
   */
  trusting(listed: readonly X509Certificate[], shown: readonly X509Certificate[]): X509Certificate[] {
    const trusted = listed.length > 0 ? listed : this.originals.flatMap((one) => this.issuerOf(one) ?? []);
    const used = trusted.filter(({subject}) => shown.some((one) => one.issuer === subject || one.subject === subject));
    const others = listed.length > 0 ? [this.ours] : [this.ours, this.unread];
    return [...used.map((one) => this.twinOf(one)), ...trusted, ...others.map(({certificate}) => certificate)];
  }
}
