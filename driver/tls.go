// How the clients of the driver reach members that listen with TLS. cluster/clients/tls/holders.ts writes the files.

package main

import (
	"crypto/tls"
	"net"
	"path"

	"go.etcd.io/etcd/client/pkg/v3/transport"
)

// certificateHeader names the user whose certificate a call is made with, in place of a token.
const certificateHeader = "etcdsim-certificate"

func tlsAddressOf(member string) string {
	return net.JoinHostPort(member, "2389")
}

// tlsConfigOf returns nil in a run without TLS. The files of the certificate are read again for each connection.
func (given settings) tlsConfigOf(user credentials) (*tls.Config, error) {
	if given.tlsFolder == "" {
		return nil, nil
	}
	// This one has no common name, so it logs nobody in.
	certificate := "client.crt"
	if user.hasCertificate {
		certificate = user.name + ".user.crt"
	}
	return transport.TLSInfo{
		CertFile:      path.Join(given.tlsFolder, certificate),
		KeyFile:       path.Join(given.tlsFolder, "client.key"),
		TrustedCAFile: path.Join(given.tlsFolder, "ca.crt"),
	}.ClientConfig()
}
