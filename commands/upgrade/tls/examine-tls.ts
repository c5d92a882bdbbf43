// commands/upgrade/tls/examine-tls.ts: reads the public certificates that the configurations name or the endpoints have
// shown, and adds to an answer what is wrong with them. No private key is read.
import type {X509Certificate} from 'node:crypto';
import {hostOf} from '../../../cluster/engines/real/endpoint.ts';
import type {MemberConfig} from '../../../deployment/config/member-config.ts';
import type {RestartProblem} from '../../../deployment/config/restart-problems.ts';
import {countingSettings, isOn} from '../../../deployment/config/rules.ts';
import type {ShownCertificate} from '../../../deployment/examination/live/read-cluster.ts';
import {stagesFrom} from '../../../deployment/steps/route.ts';
import {certificatesIn} from '../../../deployment/tls/certificate-files.ts';
import {listed} from '../../../reports/format.ts';
import type {UpgradeAnswer} from '../answer.ts';
import {ONLY_BINARIES_FAIL} from '../on-binaries/binary-run.ts';
import type {CertificateUse} from './certificate-faults.ts';
import {certificateFaults, day} from './certificate-faults.ts';

interface NamedUse extends CertificateUse {
  readonly name: string;
}

const SOON_MS = 30 * 86_400_000;

const prefixOf = (side: string): string => (side === 'peer' ? 'peer-' : '');
const isTls = (url: string): boolean => url.startsWith('https:');

/** Those that its server has sent with it. */
const issuersOf = ({issuerCertificate: issuer, raw}: X509Certificate): X509Certificate[] =>
  issuer === undefined || issuer.raw.equals(raw) ? [] : [issuer, ...issuersOf(issuer)];

class Examiner {
  readonly uses: NamedUse[] = [];
  readonly unexamined = new Set<string>();

  add(config: MemberConfig, side: 'peer' | 'client'): void {
    const prefix = prefixOf(side);
    const setting = (name: string) => countingSettings(config.settings).findLast((one) => one.name === name);
    const {certFile, caFile, needsCertificate} = side === 'peer' ? config.peerTls : config.tls;
    const named = setting(`${prefix}cert-file`);
    if (named === undefined || named.value === '') return;
    const [certificate, ...intermediates] = certificatesIn(certFile ?? named.value, config);
    if (certificate === undefined) return void this.unexamined.add(named.value);
    // The CA for clients verifies their certificates, and need not have signed that of the server.
    const authorities = side === 'peer' && caFile !== undefined ? certificatesIn(caFile, config) : undefined;
    if (authorities?.length === 0) this.unexamined.add(`${caFile}`);
    const urls = setting(side === 'peer' ? 'initial-advertise-peer-urls' : 'advertise-client-urls');
    const known = urls?.isUnknown === true ? [] : (urls?.value.split(',') ?? []);
    this.uses.push({
      name: certFile ?? named.value,
      certificate,
      intermediates,
      authorities: authorities?.length === 0 ? undefined : authorities,
      hosts: known.filter((url) => isTls(url) && URL.canParse(url)).map((url) => hostOf(new URL(url))),
      isAlsoClient: side === 'peer' && needsCertificate && setting('peer-client-cert-file') === undefined,
    });
  }
}

/** Sides on which an input shows TLS. With `auto-tls`, etcd makes the certificate, and nobody verifies it. */
function sidesWithTls({upgrade: {flags}, facts}: UpgradeAnswer): string[] {
  const members = facts?.members ?? [];
  return (['peer', 'client'] as const).filter((side) => {
    const prefix = prefixOf(side);
    const urls = members.flatMap((member) => member[`${side}Urls`]);
    return !isOn(flags[`${prefix}auto-tls`] ?? '') && (urls.some(isTls) || (flags[`${prefix}cert-file`] ?? '') !== '');
  });
}

/** The answer with the faults of certificates as problems, and with what was examined. */
export function withTls(answer: UpgradeAnswer, shown: readonly ShownCertificate[], nowMs: number): UpgradeAnswer {
  const {configs = [], upgrade, recommended, binaries} = answer;
  const examiner = new Examiner();
  for (const config of configs) for (const side of ['peer', 'client'] as const) examiner.add(config, side);
  const ofEndpoints = shown.map(
    ({url, certificate}): NamedUse => ({
      ...{name: `of ${url.origin}`, certificate, intermediates: issuersOf(certificate), authorities: undefined},
      // The user may have reached the member by another name, without verifying it.
      ...{hosts: [], isAlsoClient: false},
    }),
  );
  const isNamed = (side: string): boolean =>
    configs.some(({settings}) => settings.some(({name}) => name === `${prefixOf(side)}cert-file`));
  const unnamed = sidesWithTls(answer).filter((side) => !isNamed(side) && (side === 'peer' || shown.length === 0));
  const unexamined = [...examiner.unexamined, ...unnamed.map((side) => `the ${side} certificates`)];
  const uses = [...examiner.uses, ...ofEndpoints];
  if (uses.length + unexamined.length === 0) return answer;

  const releases = stagesFrom(recommended ?? upgrade.route, upgrade.now).map(({release}) => release);
  const foreseen = uses.flatMap((use) =>
    certificateFaults(use, releases.slice(1), nowMs).map((fault) => ({...fault, use})),
  );
  // Binaries can have another Go than etcd's own builds, and GODEBUG changes its rules.
  const refuted = foreseen.filter(
    ({since, use}) => since !== undefined && binaries?.certificates.includes(use.certificate.fingerprint256),
  );
  const faults = foreseen.filter((fault) => !refuted.includes(fault));
  const disagreements = new Set([
    ...(binaries?.disagreements ?? []).filter((text) => faults.length === 0 || text !== ONLY_BINARIES_FAIL),
    ...refuted.map(
      ({since, what}) =>
        `The model expects ${since} to reject a certificate that ${what}. Your binaries accept it, and they decide.`,
    ),
  ]);
  const problems = [...Map.groupBy(faults, ({what}) => what).values()].flatMap((same): RestartProblem[] => {
    const {what, since} = same[0] ?? {};
    const names = listed([...new Set(same.map(({use}) => use.name))]);
    const rejected = `${since === undefined ? 'new connections' : `the Go of ${since}`} reject${since === undefined ? '' : 's'} it`;
    const text = `the certificate ${names} ${what}, so ${rejected}`;
    return [{condition: undefined, what: text, advice: `Replace a certificate first: ${text}`}];
  });
  const isEndingSoon = ({certificate}: NamedUse): boolean => {
    const leftMs = Date.parse(certificate.validTo) - nowMs;
    return leftMs > 0 && leftMs < SOON_MS;
  };
  const notes = uses
    .filter(isEndingSoon)
    .map(({name, certificate}) => `The certificate ${name} expires on ${day(certificate.validTo)}.`);
  return {
    ...answer,
    ...(binaries && {binaries: {...binaries, disagreements: [...disagreements]}}),
    safety: problems.length > 0 ? 'not-safe' : answer.safety,
    restartProblems: [...problems, ...(answer.restartProblems ?? [])],
    tls: {examined: [...new Set(uses.map(({name}) => name))], unexamined, notes: [...new Set(notes)]},
  };
}
