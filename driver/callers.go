// driver/callers.go: the callers of a plan with TLS. They make the attempts of one file at the same time, each on a new
// connection, and print a line of JSON for each. cluster/clients/tls/ chooses the attempts, and checkers/tls/ judges
// the results. They use only Go's own HTTP client, also for gRPC, because a client that retries would hide a refusal.

package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

const (
	callerErrorBytesMax = 300
	silentDialTimeout   = time.Second
)

type callerRound struct {
	TimeoutMs int
	// Addresses that get a connection on which nothing is sent. It must not keep other callers waiting.
	Silent   []string
	Attempts []callerAttempt
}

type callerAttempt struct {
	Address  string
	Protocol string
	Path     string
	Body     []byte
	TLS      *callerOffer
}

type callerOffer struct {
	MinVersion, MaxVersion uint16
	CipherSuite            string
	Certificate, Key       string
	KeepsSession           bool
	Session                []byte
}

type callerResult struct {
	Index      int    `json:"index"`
	Status     int    `json:"status"`
	GrpcStatus string `json:"grpcStatus"`
	Error      string `json:"error"`
	ErrorKind  string `json:"errorKind,omitempty"`
	Serial     int64  `json:"serial"`
	Session    []byte `json:"session"`
}

func (result callerResult) failedWith(err error) callerResult {
	result.Error, result.ErrorKind = err.Error(), kindOfFailure(err)
	return result
}

// keptSession is a cache of one session that outlives the process, so that a later round can resume it.
type keptSession struct {
	mutex   sync.Mutex
	encoded []byte
}

type encodedSession struct{ Ticket, State []byte }

func (kept *keptSession) Get(string) (*tls.ClientSessionState, bool) {
	var parts encodedSession
	if json.Unmarshal(kept.bytes(), &parts) != nil {
		return nil, false
	}
	state, err := tls.ParseSessionState(parts.State)
	exitOnCallerError(err)
	session, err := tls.NewResumptionState(parts.Ticket, state)
	exitOnCallerError(err)
	return session, true
}

func (kept *keptSession) Put(_ string, session *tls.ClientSessionState) {
	if session == nil {
		return
	}
	ticket, state, err := session.ResumptionState()
	exitOnCallerError(err)
	stateBytes, err := state.Bytes()
	exitOnCallerError(err)
	encoded, err := json.Marshal(encodedSession{ticket, stateBytes})
	exitOnCallerError(err)
	kept.mutex.Lock()
	defer kept.mutex.Unlock()
	kept.encoded = encoded
}

func (kept *keptSession) bytes() []byte {
	kept.mutex.Lock()
	defer kept.mutex.Unlock()
	return append([]byte{}, kept.encoded...)
}

// exitOnCallerError is for mistakes in the input, and never for what a member does.
func exitOnCallerError(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "callers:", err)
		os.Exit(2)
	}
}

func (offer *callerOffer) config(protocol string, kept *keptSession) *tls.Config {
	// The judge compares the member's certificate with its file, and an expired one must not stop the attempt.
	config := &tls.Config{InsecureSkipVerify: true, MinVersion: offer.MinVersion, MaxVersion: offer.MaxVersion}
	// The default exchange of keys costs several times as much.
	config.CurvePreferences = []tls.CurveID{tls.CurveP256}
	config.NextProtos = []string{"h2"}
	if protocol == "http1" {
		config.NextProtos = []string{"http/1.1"}
	}
	for _, suite := range tls.CipherSuites() {
		if suite.Name == offer.CipherSuite {
			config.CipherSuites = []uint16{suite.ID}
		}
	}
	if offer.Certificate != "" {
		pair, err := tls.X509KeyPair([]byte(offer.Certificate), []byte(offer.Key))
		exitOnCallerError(err)
		// With config.Certificates, Go would hold back a certificate whose CA the member has not asked for.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	}
	if offer.KeepsSession {
		kept.encoded = offer.Session
		config.ClientSessionCache = kept
	}
	return config
}

func (attempt callerAttempt) request(ctx context.Context) *http.Request {
	method, scheme := http.MethodGet, "http"
	if attempt.Body != nil {
		method = http.MethodPost
	}
	if attempt.TLS != nil {
		scheme = "https"
	}
	url := scheme + "://" + attempt.Address + attempt.Path
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(attempt.Body))
	exitOnCallerError(err)
	if attempt.Protocol == "grpc" {
		request.Header.Set("Content-Type", "application/grpc")
		request.Header.Set("TE", "trailers")
	}
	return request
}

// run dials `address`, which is that of the attempt with the host already resolved.
func (attempt callerAttempt) run(ctx context.Context, address string, kept *keptSession) (result callerResult) {
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return result.failedWith(err)
	}
	if attempt.TLS != nil {
		secured := tls.Client(connection, attempt.TLS.config(attempt.Protocol, kept))
		if err := secured.HandshakeContext(ctx); err != nil {
			return result.failedWith(err)
		}
		if state := secured.ConnectionState(); !state.DidResume {
			result.Serial = state.PeerCertificates[0].SerialNumber.Int64()
		}
		connection = secured
	}
	unused := make(chan net.Conn, 1)
	unused <- connection
	dial := func(context.Context, string, string) (net.Conn, error) {
		select {
		case only := <-unused:
			return only, nil
		default:
			return nil, net.ErrClosed
		}
	}
	transport := &http.Transport{DialContext: dial, DialTLSContext: dial, ForceAttemptHTTP2: attempt.Protocol != "http1"}
	response, err := transport.RoundTrip(attempt.request(ctx))
	if err != nil {
		return result.failedWith(err)
	}
	body, _ := io.ReadAll(response.Body)
	result.Status = response.StatusCode
	// An error without a message has no trailers of its own.
	result.GrpcStatus = response.Header.Get("Grpc-Status") + response.Trailer.Get("Grpc-Status")
	result.Error = response.Header.Get("Grpc-Message") + response.Trailer.Get("Grpc-Message")
	if response.StatusCode != http.StatusOK {
		result.Error = strings.TrimSpace(string(body[:min(len(body), callerErrorBytesMax)]))
	}
	if result.Error != "" {
		result.ErrorKind = kindOfAnswer(result.Error)
	}
	return result
}

// resolveOnce spares each attempt its own lookup. A name that does not resolve stays, so that dialing reports it.
func resolveOnce(attempts []callerAttempt) map[string]string {
	resolved := map[string]string{}
	for _, attempt := range attempts {
		if resolved[attempt.Address] != "" {
			continue
		}
		resolved[attempt.Address] = attempt.Address
		if found, err := net.ResolveTCPAddr("tcp4", attempt.Address); err == nil {
			resolved[attempt.Address] = found.String()
		}
	}
	return resolved
}

func runCallers(args []string) {
	if len(args) != 1 {
		exitOnCallerError(fmt.Errorf("expected the path of one file, got %q", args))
	}
	input, err := os.ReadFile(args[0])
	exitOnCallerError(err)
	var round callerRound
	exitOnCallerError(json.Unmarshal(input, &round))

	resolved := resolveOnce(round.Attempts)
	for _, address := range round.Silent {
		if connection, err := net.DialTimeout("tcp", resolved[address], silentDialTimeout); err == nil {
			defer connection.Close()
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(round.TimeoutMs)*time.Millisecond)
	defer cancel()
	results := make([]chan callerResult, len(round.Attempts))
	for index, attempt := range round.Attempts {
		results[index] = make(chan callerResult, 1)
		go func(index int, attempt callerAttempt) {
			kept := &keptSession{}
			result := attempt.run(ctx, resolved[attempt.Address], kept)
			result.Index, result.Session = index, kept.bytes()
			results[index] <- result
		}(index, attempt)
	}
	// In the given order, so that the first caller that shows a defect does not depend on timing.
	for _, result := range results {
		exitOnCallerError(json.NewEncoder(os.Stdout).Encode(<-result))
	}
}
