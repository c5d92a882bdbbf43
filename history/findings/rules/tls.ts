// history/findings/rules/tls.ts: the rules for whom the listeners of a member serve. checkers/tls/expectations.ts has the
// source of each reason to refuse a caller.
import {type Names, rule, withDetail} from '../rule.ts';

/** `listener` and `request` are words: 'client', 'a read through gRPC'. */
type Attempt = Names<'member' | 'listener' | 'request' | 'caller'> & {readonly crl?: string | undefined};

const what = ({member, listener, request, caller, crl}: Attempt): string =>
  `the caller "${caller}" sent ${request} to the ${listener} listener of ${member}${crl === 'pem' ? ', whose CRL is in PEM,' : ''}`;

export const TLS_RULES = {
  'refused-caller-answered': withDetail(
    rule(
      'tls',
      (facts: Attempt & Names<'refusal' | 'why'>) => `${what(facts)} and got an answer, although ${facts.why}`,
    ),
    ({refusal, listener}) => `${refusal} on the ${listener} listener`,
  ),
  // etcd documentation, "Transport security model", examples 1 to 3.
  'admitted-caller-not-served': withDetail(
    rule(
      'tls',
      (facts: Attempt & Names<'result'>) => `${what(facts)} and got "${facts.result}", although no setting refuses it`,
    ),
    ({caller, listener, crl}) => (crl === 'pem' ? 'a CRL in PEM' : `${caller} on the ${listener} listener`),
  ),
  // RFC 5280, 6.3.3. etcd's own documentation promises nothing, so it is a warning.
  'invalid-crl-used': withDetail(
    {
      ...rule(
        'tls',
        (facts: Attempt & Names<'crl'>) => `${what(facts)} and got an answer, although its CRL is ${facts.crl}`,
      ),
      independent: 'warning',
    },
    ({crl}) => crl,
  ),
  // The same page, "Notes for TLS authentication": certificates are reloaded for every connection.
  'old-certificate-presented': withDetail(
    rule(
      'tls',
      ({member, listener, presented, current}: Attempt & Names<'presented' | 'current'>) =>
        `the ${listener} listener of ${member} presented the certificate with the serial number ${presented} to a new connection, but its file had ${current}`,
    ),
    ({listener}) => `the ${listener} listener`,
  ),
  // etcd documentation, "Role-based access control", "Using TLS Common Name".
  'certificate-login-accepted': withDetail(
    rule(
      'tls',
      (facts: Attempt & Names<'why'>) =>
        `${what(facts)} without a token, and got the data although authentication was enabled and ${facts.why}`,
    ),
    ({request}) => request,
  ),
  'certificate-login-rejected': rule(
    'tls',
    (facts: Attempt & Names<'result'>) =>
      `${what(facts)} and got "${facts.result}", although the common name of its certificate is root`,
  ),
  // etcd --help: --listen-metrics-urls is "for the /metrics and /health endpoints".
  'api-on-metrics-listener': rule(
    'tls',
    (facts: Attempt & Names<'result'>) =>
      `${what(facts)} and got "${facts.result}", although that listener is only for metrics and health`,
  ),
};
