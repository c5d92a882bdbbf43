// cluster/clients/tls/callers.ts: how each caller differs from the good one. Whether a member serves it is not written here; that
// follows from the settings (checkers/tls/expectations.ts).
import {CALLERS_HOST, type Offer} from '../../../history/tls/attempt.ts';
import {type Authority, type Certificate, REVOKED_SERIALS, rootOf, SERIALS} from '../../../history/tls/certificate.ts';
import {type Side, settingsOf, VERSIONS} from '../../../history/tls/settings.ts';
import {WALL_EPOCH_US} from '../../../sim/clock.ts';
import {type CallerName, CIPHER_SUITES, type Tls} from './tls-schema.ts';

export interface CallerPlace {
  readonly tls: Tls;
  /** Of the listener that is called. */
  readonly side: Side;
  /** What the certificate of a host has for its place. */
  hostsOf(host: string): string[];
  /** The present certificate of the caller whose own can change during the run. */
  readonly returning: Certificate;
}

/** A client that every setting admits. `pick` chooses among the allowed names. */
export function goodCertificate(
  tls: Tls,
  side: Side,
  hosts: readonly string[],
  pick = (names: readonly string[]): readonly string[] => names.slice(0, 1),
): Certificate {
  const {hostnames, commonNames} = settingsOf(tls, side);
  const [commonName = 'no-such-user'] = pick(commonNames);
  const issuer = rootOf(tls, side, 1);
  return {serial: SERIALS.caller, issuer, key: 'first', commonName, hosts: [...hosts, ...pick(hostnames)]};
}

const START_MS = WALL_EPOCH_US / 1_000;
const DAY_MS = 86_400_000;

const ANY_VERSION = {minVersion: VERSIONS['TLS1.2'], maxVersion: VERSIONS['TLS1.3']} as const;
const ONLY_1_2 = {maxVersion: VERSIONS['TLS1.2']} as const;

/** Undefined: the caller does not speak TLS. */
export function offerOf(caller: CallerName, {tls, side, hostsOf, returning}: CallerPlace): Offer | undefined {
  const otherSide = side === 'client' ? 'peer' : 'client';
  const hosts = hostsOf(CALLERS_HOST);
  const good = goodCertificate(tls, side, hosts);
  const having = (changes: Partial<Certificate>): Offer => ({...ANY_VERSION, certificate: {...good, ...changes}});
  const below = (serial: number): Authority => ({name: 'intermediate', key: 'lower', serial, issuer: good.issuer});
  switch (caller) {
    case 'good':
      return having({});
    case 'returning':
      return having(returning);
    case 'plain-text':
      return undefined;
    case 'no-certificate':
      return ANY_VERSION;
    case 'foreign-ca':
      return having({issuer: {...good.issuer, key: 'foreign'}});
    case 'second-ca':
      return having({issuer: rootOf(tls, side, 2)});
    case 'other-port':
      return having(goodCertificate(tls, otherSide, hosts));
    case 'intermediate-ca':
      return having({issuer: below(SERIALS.intermediate)});
    case 'revoked-intermediate-ca':
      return having({issuer: below(REVOKED_SERIALS[side].intermediate)});
    case 'expired':
      return having({notAfterMs: START_MS - DAY_MS});
    case 'not-yet-valid':
      return having({notBeforeMs: START_MS + 30 * DAY_MS});
    case 'revoked':
      return having({serial: REVOKED_SERIALS[side].caller});
    case 'revoked-for-other-port':
      return having({serial: REVOKED_SERIALS[otherSide].caller});
    case 'server-certificate':
      return having({onlyFor: 'server'});
    case 'last-allowed-name':
      return having(goodCertificate(tls, side, hosts, (names) => names.slice(-1)));
    case 'similar-name':
      return having(goodCertificate(tls, side, hosts, (names) => names.map((name) => `${name}.${name}`)));
    case 'no-name':
      return having({commonName: '', hosts: []});
    case 'root':
      return having({commonName: 'root'});
    case 'tls-1.1':
      return {...having({}), minVersion: VERSIONS['TLS1.0'], maxVersion: VERSIONS['TLS1.1']};
    case 'tls-1.2':
      return {...having({}), ...ONLY_1_2};
    case 'tls-1.3':
      return {...having({}), minVersion: VERSIONS['TLS1.3']};
    case 'aes-256':
      return {...having({}), ...ONLY_1_2, cipherSuite: CIPHER_SUITES.aes256};
    case 'chacha20':
      return {...having({}), ...ONLY_1_2, cipherSuite: CIPHER_SUITES.chacha20};
    case 'other-host':
      return having(goodCertificate(tls, side, hostsOf('elsewhere')));
  }
}
