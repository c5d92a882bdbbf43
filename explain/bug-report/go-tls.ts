// explain/bug-report/go-tls.ts: the actions of TLS in an exported test, and the Go code that they need. See go-helpers.ts.

import {isIP} from 'node:net';
import {SECOND_US} from '../../base/time-units.ts';
import {argumentsOf} from '../../cluster/engines/binary/real-flags.ts';
import {REQUESTS} from '../../history/tls/attempt.ts';
import type {Authority, Certificate} from '../../history/tls/certificate.ts';
import {type ActionOf, CALL_US, type TlsFile} from '../script/script.ts';
import {goBytes, goText} from './go-literal.ts';

const SECURE = `
// secure gives the member these further flags, with its own addresses and files.
func (c *OwnCluster) secure(name string, flags ...string) {
	cfg := c.procs[name].Config()
	for _, flag := range flags {
		cfg.Args = append(cfg.Args, c.local(flag))
		if strings.HasPrefix(flag, "--peer-cert-file") {
			cfg.PeerURL.Scheme = "https"
			cfg.Args = append(cfg.Args, "--listen-peer-urls="+cfg.PeerURL.String(), "--initial-advertise-peer-urls="+cfg.PeerURL.String())
		}
	}
}
`;

const WRITE = `
func (c *OwnCluster) write(path string, parts ...[]byte) {
	require.NoError(c.t, os.MkdirAll(filepath.Dir(c.local(path)), 0o700))
	require.NoError(c.t, os.WriteFile(c.local(path), slices.Concat(parts...), 0o600))
}
`;

const ATTEMPT = `
// attempt sends one request on a new connection, with TLS unless config is nil. The status 0 says that there was no answer.
func (c *OwnCluster) attempt(address string, config *tls.Config, protocol, path, body string) (status int, grpcStatus, text string) {
	method, scheme := http.MethodGet, "http://"
	if body != "" {
		method = http.MethodPost
	}
	if config != nil {
		scheme, config.InsecureSkipVerify = "https://", true
	}
	req, err := http.NewRequest(method, scheme+c.local(address)+path, strings.NewReader(body))
	require.NoError(c.t, err)
	if protocol == "grpc" {
		req.Header = http.Header{"Content-Type": {"application/grpc"}, "Te": {"trailers"}}
	}
	transport := &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: protocol != "http1"}
	defer transport.CloseIdleConnections()
	resp, err := (&http.Client{Transport: transport, Timeout: ${CALL_US / SECOND_US} * time.Second}).Do(req)
	if err != nil {
		return 0, "", err.Error()
	}
	defer resp.Body.Close()
	read, _ := io.ReadAll(resp.Body)
	// Go's server answers plain text in this way, before any handler runs.
	if strings.Contains(string(read), "HTTP request to an HTTPS server") {
		return 0, "", string(read)
	}
	return resp.StatusCode, resp.Header.Get("Grpc-Status") + resp.Trailer.Get("Grpc-Status"), string(read)
}
`;

const LOCAL = `
// local puts the ports and the folder of the only member in the place of the usual ones.
func (c *OwnCluster) local(text string) string {
	text = regexp.MustCompile(\`0\\.0\\.0\\.0:\\d+\`).ReplaceAllStringFunc(text, func(address string) string {
		port, _ := strconv.Atoi(address[len("0.0.0.0:"):])
		return "127.0.0.1:" + strconv.Itoa(c.port+port-2379)
	})
	return strings.ReplaceAll(text, "/etc/etcd", c.procs[c.names[0]].Config().DataDirPath+"/files")
}
`;

const ISSUE = `
// OwnHolder has a certificate, with those of its intermediate CAs.
type OwnHolder struct {
	cert          *x509.Certificate
	key           *ecdsa.PrivateKey
	chain, keyPEM []byte
}

// issue makes a key and its certificate. Without an issuer, it is a root.
func (c *OwnCluster) issue(issuer *OwnHolder, serial int64, name string, cert x509.Certificate) *OwnHolder {
	key, err := ecdsa.GenerateKey(elliptic.P256(), cryptorand.Reader)
	require.NoError(c.t, err)
	cert.SerialNumber, cert.Subject.CommonName, cert.BasicConstraintsValid = big.NewInt(serial), name, true
	cert.NotBefore = cmp.Or(cert.NotBefore, time.Now().AddDate(-1, 0, 0))
	cert.NotAfter = cmp.Or(cert.NotAfter, time.Now().AddDate(1, 0, 0))
	if cert.IsCA {
		cert.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	}
	issuer = cmp.Or(issuer, &OwnHolder{cert: &cert, key: key})
	der, err := x509.CreateCertificate(cryptorand.Reader, &cert, issuer.cert, key.Public(), issuer.key)
	require.NoError(c.t, err)
	holder := &OwnHolder{key: key, chain: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})}
	holder.cert, err = x509.ParseCertificate(der)
	require.NoError(c.t, err)
	if issuer.cert.CheckSignatureFrom(issuer.cert) != nil {
		holder.chain = append(holder.chain, issuer.chain...)
	}
	der, err = x509.MarshalECPrivateKey(key)
	require.NoError(c.t, err)
	holder.keyPEM = pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})
	return holder
}

// offer presents the certificate even if the member has not asked for one of its CA.
func (h *OwnHolder) offer(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	pair, err := tls.X509KeyPair(h.chain, h.keyPEM)
	return &pair, err
}
`;

const REVOKE = `
func (c *OwnCluster) revoke(issuer *OwnHolder, serials ...int64) []byte {
	list := x509.RevocationList{Number: big.NewInt(1), ThisUpdate: time.Now(), NextUpdate: time.Now().AddDate(1, 0, 0)}
	for _, serial := range serials {
		list.RevokedCertificateEntries = append(list.RevokedCertificateEntries, x509.RevocationListEntry{SerialNumber: big.NewInt(serial), RevocationTime: time.Now()})
	}
	der, err := x509.CreateRevocationList(cryptorand.Reader, &list, issuer.cert, issuer.key)
	require.NoError(c.t, err)
	return der
}
`;

export const GO_TLS_HELPERS: readonly (readonly [call: string, code: string])[] = [
  ['c.secure(', SECURE],
  ['c.write(', WRITE],
  ['c.attempt(', ATTEMPT],
  ['c.local(', LOCAL],
  ['c.revoke(', REVOKE],
  ['c.issue(', ISSUE],
];

const ASSERTIONS: Readonly<Record<ActionOf<'attempt'>['demand'], string>> = {
  'an answer': 'require.NotZero(t, code, text)',
  'no answer': 'require.Zero(t, code, "the caller has got an answer")',
  data: 'require.True(t, code == 200 && (grpcCode == "" || grpcCode == "0"), text)',
  'no data': 'require.False(t, code == 200 && (grpcCode == "" || grpcCode == "0"), "the caller has got the data")',
  'no such path': 'require.Contains(t, []int{0, 404}, code, text)',
};

export class TlsWriter {
  /** The variables of the CAs that are made, by their keys. */
  private readonly authorities = new Map<string, string>();
  private holderCount = 0;
  private attemptCount = 0;

  secure({member, flags, files}: ActionOf<'secure'>): string[] {
    const args = [member, ...argumentsOf(flags)].map(goText);
    return [...files.flatMap((file) => this.file(file)), `c.secure(${args.join(', ')})`];
  }

  attempt({attempt: {listener, request, offer}, wallMs, demand, isBesideSilent}: ActionOf<'attempt'>): string[] {
    const {protocol, path, ...rest} = REQUESTS[request];
    const lines: string[] = [];
    const address = goText(`0.0.0.0:${listener.port}`);
    const fields = offer && [
      `MinVersion: 0x${offer.minVersion.toString(16)}`,
      `MaxVersion: 0x${offer.maxVersion.toString(16)}`,
      ...(offer.cipherSuite === undefined ? [] : [`CipherSuites: []uint16{tls.${offer.cipherSuite}}`]),
      ...(offer.certificate ? [`GetClientCertificate: ${this.holder(offer.certificate, lines, wallMs)}.offer`] : []),
    ];
    const config = fields === undefined ? 'nil' : `&tls.Config{${fields.join(', ')}}`;
    const args = [address, config, goText(protocol), goText(path), goBytes('body' in rest ? atob(rest.body) : '')];
    const silent = [
      `silent, errOfDial := net.Dial("tcp", c.local(${address}))`,
      'require.NoError(t, errOfDial)',
      'defer silent.Close()',
    ];
    return [
      ...lines,
      ...(isBesideSilent ? silent : []),
      `code, grpcCode, text ${this.attemptCount++ === 0 ? ':=' : '='} c.attempt(${args.join(', ')})`,
      't.Log("the status of HTTP and that of gRPC:", code, grpcCode, text)',
      ASSERTIONS[demand],
    ];
  }

  private file(file: TlsFile): string[] {
    const lines: string[] = [];
    const write = (path: string, ...parts: string[]): void =>
      void lines.push(`c.write(${[goText(path), ...parts].join(', ')})`);
    if ('trusted' in file) write(file.path, ...file.trusted.map((one) => `${this.authority(one, lines)}.chain`));
    else if ('revoked' in file)
      write(file.path, `c.revoke(${[this.authority(file.issuer, lines), ...file.revoked].join(', ')})`);
    else {
      const holder = this.holder(file.certificate, lines);
      write(file.path, `${holder}.chain`);
      write(file.keyPath, `${holder}.keyPEM`);
    }
    return lines;
  }

  /** Returns its variable, and adds the lines that make it. */
  private authority({name, key, serial, issuer}: Authority, lines: string[]): string {
    const known = this.authorities.get(key);
    if (known !== undefined) return known;
    const above = issuer === undefined ? 'nil' : this.authority(issuer, lines);
    const variable = `ca${this.authorities.size + 1}`;
    this.authorities.set(key, variable);
    lines.push(`${variable} := c.issue(${above}, ${serial}, ${goText(name)}, x509.Certificate{IsCA: true})`);
    return variable;
  }

  /** `wallMs`: the time of the run that the present stands for. */
  private holder(certificate: Certificate, lines: string[], wallMs = 0): string {
    const {issuer, serial, commonName, hosts, notBeforeMs, notAfterMs, onlyFor} = certificate;
    const addresses = hosts.filter((host) => isIP(host) !== 0);
    const names = hosts.filter((host) => isIP(host) === 0);
    const time = (ms: number): string => `time.Now().AddDate(0, 0, ${ms < wallMs ? -1 : 1})`;
    const usages = (onlyFor === undefined ? ['server', 'client'] : [onlyFor]).map(
      (use) => `x509.ExtKeyUsage${use === 'server' ? 'Server' : 'Client'}Auth`,
    );
    const fields = [
      names.length > 0 && `DNSNames: []string{${names.map(goText).join(', ')}}`,
      addresses.length > 0 &&
        `IPAddresses: []net.IP{${addresses.map((one) => `net.ParseIP(${goText(one)})`).join(', ')}}`,
      notBeforeMs !== undefined && `NotBefore: ${time(notBeforeMs)}`,
      notAfterMs !== undefined && `NotAfter: ${time(notAfterMs)}`,
      `ExtKeyUsage: []x509.ExtKeyUsage{${usages.join(', ')}}`,
    ].filter((field) => field !== false);
    const variable = `holder${++this.holderCount}`;
    const args = [this.authority(issuer, lines), serial, goText(commonName), `x509.Certificate{${fields.join(', ')}}`];
    lines.push(`${variable} := c.issue(${args.join(', ')})`);
    return variable;
  }
}
