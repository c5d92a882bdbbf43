// cluster/binary/program-tls.ts: a second listener of each member, which serves the user's program with TLS. etcdsim's
// own clients keep the plain one.
import type {ProgramTls} from '../../history/go-program.ts';

export const TLS_PORT = 2389;

const FOLDER = '/etc/program-tls';

/** What each member needs on its machine, by path. */
export function tlsFiles(tls: ProgramTls | undefined): [path: string, bytes: Uint8Array][] {
  const texts = tls === undefined ? [] : Object.entries({cert: tls.cert, key: tls.key, ca: tls.ca ?? ''});
  return texts.map(([name, text]) => [`${FOLDER}/${name}.pem`, new TextEncoder().encode(text)]);
}

export function withTlsListener(flags: Record<string, string>, tls: ProgramTls | undefined): Record<string, string> {
  if (tls === undefined) return flags;
  return {
    ...flags,
    'listen-client-urls': `${flags['listen-client-urls']},https://0.0.0.0:${TLS_PORT}`,
    'cert-file': `${FOLDER}/cert.pem`,
    'key-file': `${FOLDER}/key.pem`,
    ...(tls.ca !== undefined && {'trusted-ca-file': `${FOLDER}/ca.pem`, 'client-cert-auth': 'true'}),
  };
}
