// cluster/engines/binary/program-tls.ts: a second listener of each member, which serves the user's program with TLS.
import type {ProgramTls} from '../../../history/go-program.ts';
import {type MemberTls, withTlsUrl} from '../../setup/member-tls.ts';

const FOLDER = '/etc/program-tls';

export const tlsForProgram = ({cert, key, ca}: ProgramTls): MemberTls => ({
  launchOf(_member, _release, flags, files) {
    for (const [name, text] of Object.entries({cert, key, ca: ca ?? ''}))
      files.set(`${FOLDER}/${name}.pem`, new TextEncoder().encode(text));
    return {
      ...flags,
      'listen-client-urls': withTlsUrl(flags['listen-client-urls'], 'client'),
      'cert-file': `${FOLDER}/cert.pem`,
      'key-file': `${FOLDER}/key.pem`,
      ...(ca !== undefined && {'trusted-ca-file': `${FOLDER}/ca.pem`, 'client-cert-auth': 'true'}),
    };
  },
});
