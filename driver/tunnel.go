// driver/tunnel.go: puts TLS around the bytes of etcdsim's own connections (cluster/clients/tls/tunnel.ts). The first line of each
// names the address, the certificate and the protocol. All that follows is copied in both directions.

package main

import (
	"bufio"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
)

const tunnelBufferBytes = 256 << 10

func runTunnel(args []string) {
	if len(args) != 2 {
		exitOnCallerError(fmt.Errorf("expected an address and the path of a file, got %q", args))
	}
	input, err := os.ReadFile(args[1])
	exitOnCallerError(err)
	var offers map[string]*callerOffer
	exitOnCallerError(json.Unmarshal(input, &offers))
	listener, err := net.Listen("tcp", args[0])
	exitOnCallerError(err)
	for {
		plain, err := listener.Accept()
		exitOnCallerError(err)
		go forward(plain, offers)
	}
}

// forward ends both connections when one of them ends. An error is the member's decision, so it is not reported.
func forward(plain net.Conn, offers map[string]*callerOffer) {
	defer plain.Close()
	reader := bufio.NewReaderSize(plain, tunnelBufferBytes)
	var address, side, protocol string
	if _, err := fmt.Fscanln(reader, &address, &side, &protocol); err != nil {
		return
	}
	config := offers[side].config("", nil)
	config.NextProtos = []string{protocol}
	secured, err := tls.Dial("tcp", address, config)
	if err != nil {
		return
	}
	defer secured.Close()
	go func() {
		_, _ = io.Copy(plain, secured)
		plain.Close()
	}()
	_, _ = io.CopyBuffer(struct{ io.Writer }{secured}, struct{ io.Reader }{reader}, make([]byte, tunnelBufferBytes))
}
