// The types of the errors that etcdsim judges. history/error-kinds.ts describes them.

package main

import (
	"errors"
	"net"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// etcdErrorKinds is by message, because that is all that tells etcd's errors of one code apart on the wire.
var etcdErrorKinds = map[string]string{
	rpctypes.ErrNoLeader.Error():         "no-leader",
	rpctypes.ErrUserEmpty.Error():        "no-user",
	rpctypes.ErrPermissionDenied.Error(): "permission-denied",
	rpctypes.ErrInvalidAuthToken.Error(): "invalid-token",
	// The driver must compile with etcd 3.5.0, whose rpctypes lacks this one.
	"etcdserver: revision of auth store is old": "old-token",
}

// kindOfAnswer takes the message of a gRPC status, or the body in which the gateway passes one on.
func kindOfAnswer(text string) string {
	if kind, isKnown := etcdErrorKinds[text]; isKnown {
		return kind
	}
	if strings.Contains(text, "etcdserver: ") {
		return "of-etcd"
	}
	return "other"
}

// kindOfFailure is for a request that has got no answer.
func kindOfFailure(err error) string {
	// crypto/tls returns an alert of the other side in this form.
	var operation *net.OpError
	if errors.As(err, &operation) && operation.Op == "remote error" {
		return "tls-alert"
	}
	return "other"
}
