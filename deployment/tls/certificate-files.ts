// deployment/tls/certificate-files.ts: finds and reads the files of TLS that a configuration names.
import {createPrivateKey, type KeyObject, X509Certificate} from 'node:crypto';
import {readFileSync, statSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import {LIMITS} from '../../base/limits.ts';
import type {MemberConfig} from '../config/member-config.ts';

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

const placesNextTo = ({path: config}: MemberConfig, path: string): string[] =>
  [path, basename(path)].map((one) => join(dirname(config), one));

function readFirst<T>(places: readonly string[], parse: (bytes: Buffer) => T): T | undefined {
  for (const place of places) {
    try {
      const stats = statSync(place);
      if (stats.isFile() && stats.size <= LIMITS.configSize.value) return parse(readFileSync(place));
    } catch {
      // It is missing, forbidden or damaged. The answer says which files were not read.
    }
  }
  return undefined;
}

/** A copy next to the configuration comes first: this machine can have another etcd. Empty: there is none to read. */
export const certificatesIn = (path: string, config: MemberConfig): X509Certificate[] =>
  readFirst([...placesNextTo(config, path), path], (bytes) =>
    (bytes.toString('latin1').match(PEM) ?? []).map((pem) => new X509Certificate(pem)),
  ) ?? [];

export const revocationsIn = (path: string, config: MemberConfig): Uint8Array | undefined =>
  readFirst([...placesNextTo(config, path), path], (bytes) => bytes);

/** A private key counts as given only if it is next to the configuration. No other place is searched. */
export const givenKey = (path: string, config: MemberConfig): KeyObject | undefined =>
  readFirst(placesNextTo(config, path), (bytes) => createPrivateKey(bytes));
