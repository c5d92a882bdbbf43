// commands/diagnose/troubles/certificates.ts: what goes wrong with TLS. Go's messages are the same for peers and for clients.
import type {Mistake, Provocation, Troubles} from '../trouble.ts';

/** The side that dials logs its error only then. */
const UNTIL_PROBER_WARNS = '5s';

const restartedWith = (mistake: Mistake): Provocation => ({
  members: 2,
  hasPeerTls: true,
  run: ({last, restart}) => restart(last, mistake),
});

export const CERTIFICATE_TROUBLES = {
  'unknown-ca': {
    title: 'A certificate is not signed by the CA that the other side trusts',
    check:
      'Run `openssl verify -CAfile CA CERTIFICATE` with the files of both sides. "remote error" is the view of the side that was rejected.',
    remedy:
      'If the files are right, restart etcd: it reads a new certificate for each connection, but its CA only at the start. Otherwise give all members and clients the same CA, and certificates from it. Put intermediate CAs into the file of the certificate.',
    // The second one is OpenSSL's: apache/apisix#4333.
    reported: {other: ['tls: unknown certificate authority', ['certificate verify failed', 'etcd', '2379']]},
    leadsTo: ['no-quorum', 'no-answer', 'stopped-from-outside', 'join-unanswered'],
    provocations: [restartedWith({certificate: 'other-ca'})],
  },
  'expired-certificate': {
    title: 'A certificate has expired, or the clock is wrong',
    check: 'Compare `openssl x509 -noout -dates -in CERTIFICATE` with `date`, also for the CA and for clients.',
    remedy:
      'Renew it, with kubeadm by `kubeadm certs renew all`, and restart the programs that use it. k3s and RKE2 renew theirs at a restart.',
    reported: {decisive: ['certificate has expired or is not yet valid'], other: ['tls: expired certificate']},
    leadsTo: ['no-quorum', 'no-answer', 'stopped-from-outside', 'join-unanswered'],
    provocations: [restartedWith({certificate: 'expired'})],
  },
  'certificate-names': {
    title: 'A certificate does not contain the name or address of its member',
    check:
      'Compare `openssl x509 -noout -ext subjectAltName` with the URLs, and with the address from which the peer connects.',
    remedy: 'Issue it again with all names and addresses as subject alternative names. The CN does not count.',
    // Go: crypto/x509. apache/apisix#5650.
    reported: {other: ['certificate relies on legacy common name field', 'certificate host mismatch']},
    leadsTo: ['no-quorum', 'no-answer', 'stopped-from-outside', 'join-unanswered'],
    provocations: [
      restartedWith({certificate: 'other-name'}),
      restartedWith({certificate: 'no-name'}),
      {
        hasPeerTls: true,
        run: async ({cluster, first, restart}) => {
          await first.kill();
          await first.wipe();
          const flags = {'initial-cluster': `m1=${first.peerUrl},other=https://127.0.0.1:2380`};
          await restart(first, {certificate: 'other-name', flags});
          await cluster.sleep(UNTIL_PROBER_WARNS);
        },
      },
    ],
  },
  'certificate-usage': {
    title: 'A certificate may not be used by a client',
    check:
      '`openssl x509 -noout -ext extendedKeyUsage` lacks "Web Client Authentication". A member is also a client of its peers and of itself.',
    remedy: 'Issue it again with both serverAuth and clientAuth.',
    leadsTo: ['no-quorum', 'no-answer', 'stopped-from-outside', 'join-unanswered'],
    provocations: [restartedWith({certificate: 'server-only'})],
  },
  'no-client-certificate': {
    title: 'A client or a probe connects without a certificate',
    check:
      'The address in the message shows who it is. With a trusted CA, etcd demands a certificate even without --client-cert-auth.',
    remedy: 'Give it a certificate, as with `etcdctl --cert --key`. Let probes use a URL of --listen-metrics-urls.',
    reported: {other: ['tls: certificate required']},
    leadsTo: ['no-quorum', 'no-answer', 'stopped-from-outside', 'join-unanswered'],
    provocations: [
      restartedWith({
        flags: {'peer-cert-file': undefined, 'peer-key-file': undefined, 'listen-peer-urls': 'http://0.0.0.0:2390'},
      }),
    ],
  },
  'certificate-files': {
    title: 'The certificate or its key is missing, or they do not belong together',
    check: 'Look at the paths as the process sees them, and compare the public keys of both files with `openssl`.',
    remedy: 'Give each https listener a certificate with its own key, in files that the user of etcd can read.',
    reported: {
      decisive: [
        ['no such file or directory', '.crt:', '.key:', '.pem:'],
        ['permission denied', '.crt:', '.key:', '.pem:'],
        'keyfile and certfile must both be present',
      ],
    },
    provocations: [
      restartedWith({certificate: 'other-key'}),
      restartedWith({flags: {'peer-cert-file': '/missing.crt'}}),
      restartedWith({flags: {'peer-cert-file': '/etcdsim/file'}}),
      {run: ({first, restart}) => restart(first, {flags: {'listen-client-urls': 'https://0.0.0.0:2379'}})},
    ],
  },
  'http-and-https': {
    title: 'One side speaks TLS, and the other does not',
    check:
      'Compare the schemes of the listen URLs with those of the clients and of `etcdctl member list`, which keeps the URLs of the first start.',
    remedy: 'Use https on both sides. Change a stored peer URL with `etcdctl member update`.',
    // What clients see. etcd-io/etcd#12234, and Go's crypto/tls.
    reported: {
      other: [
        'server gave http response to https client',
        'malformed http response',
        'oversized record received',
        'error reading server preface',
        ['latest balancer error', 'connection closed'],
      ],
    },
    leadsTo: ['no-quorum', 'no-answer', 'stopped-from-outside', 'join-unanswered'],
    provocations: [
      {
        members: 2,
        hasPeerTls: true,
        run: async ({cluster, first, last, restart}) => {
          await restart(last, {flags: {'listen-peer-urls': 'http://0.0.0.0:2380'}});
          await restart(first);
          await cluster.sleep(UNTIL_PROBER_WARNS);
        },
      },
      {
        members: 2,
        run: ({last, restart}) =>
          restart(last, {flags: {'listen-peer-urls': 'https://0.0.0.0:2380', 'peer-auto-tls': 'true'}}),
      },
    ],
  },
} satisfies Troubles;
