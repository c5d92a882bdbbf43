// deployment/rehearsal/copy-site.ts: the addresses and flags of real members on copies of the user's data. It
// runs inside the network namespace only.
import {closeSync, existsSync, fstatSync, openSync, readSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {writeCertificate} from '../../cluster/engines/real/certificate.ts';
import {hostOf, portOf} from '../../cluster/engines/real/endpoint.ts';
import {LOOPBACK} from '../../cluster/engines/real/member-processes.ts';
import {occupy} from '../../cluster/engines/real/namespace.ts';
import type {PrivateSite} from '../../cluster/engines/real/private-site.ts';
import {flagsWith} from '../../server-core/release/flag-forms.ts';
import {rootToken, rootTokenFlag} from '../on-binaries/root-token.ts';
import {formsInUse} from '../steps/flags.ts';
import {flagsOfCopy} from './copy-flags.ts';
import type {Copy, RehearsalJob} from './job.ts';

function rootTokenAt(database: string): string {
  if (!existsSync(database)) return rootToken(undefined);
  const file = openSync(database, 'r');
  const read = (offset: number, length: number): Uint8Array => {
    const bytes = new Uint8Array(length);
    readSync(file, bytes, 0, length, offset);
    return bytes;
  };
  try {
    return rootToken({length: fstatSync(file).size, isInMemory: false, read});
  } finally {
    closeSync(file);
  }
}

/** Throws NotIsolated; so no member can start outside. */
export function siteOf({outer, folder, copies, walk, hasAuth, patienceUs}: RehearsalJob): PrivateSite {
  const urls = copies.flatMap(({addresses}) => addresses.peerUrls.map((url) => new URL(url)));
  const local = occupy(outer, [LOOPBACK, ...urls.map(hostOf)], folder);
  const certificate = writeCertificate(folder, 'peer', [...new Set([...local].flat())]);
  const {cert, key} = certificate;
  const hasTls = urls.some(({protocol}) => protocol === 'https:');
  const store = (name: string, bytes: Uint8Array): string => {
    writeFileSync(join(folder, name), bytes, {mode: 0o600});
    return join(folder, name);
  };
  const ofAll = {
    ...(hasTls && {'peer-cert-file': cert, 'peer-key-file': key, 'peer-trusted-ca-file': cert}),
    ...(hasAuth && {'auth-token': rootTokenFlag(store)}),
    // As in the model, the answer is for a cluster with room.
    'quota-backend-bytes': '-1',
  };
  const copyOn = (machine: string): Copy | undefined => copies[Number(machine.slice(1)) - 1];
  const listened = (text: string): string => {
    const url = new URL(text);
    const address = local.get(hostOf(url)) ?? LOOPBACK;
    return `${url.protocol}//${address.includes(':') ? `[${address}]` : address}:${portOf(url)}`;
  };
  return {
    folder,
    patienceUs,
    tokenFor: (machine) => (hasAuth ? rootTokenAt(join(folder, machine, 'member/snap/db')) : undefined),
    peerUrlOf: (machine, url) =>
      copyOn(machine)?.addresses.peerUrls[0] ?? (hasTls ? url.replace('http', 'https') : url),
    flagsOf(machine, peerUrl, {release, flags}) {
      const copy = copyOn(machine);
      // The steps give a member only the flags that the model has.
      const ofUser = flagsWith(formsInUse(release, walk.flags, walk.keepsFlags ? walk.route[0]?.release : release));
      return {
        ...flagsOfCopy(release, {...ofUser, ...flags}, certificate),
        ...ofAll,
        ...(copy && {name: copy.name, 'advertise-client-urls': copy.addresses.clientUrls.join()}),
        'listen-peer-urls': [...new Set((copy?.addresses.peerUrls ?? [peerUrl]).map(listened))].join(),
      };
    },
  };
}
