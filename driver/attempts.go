// What the client has sent for one call of a caller.

package main

import (
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const loginMethod = "/etcdserverpb.Auth/Authenticate"

// mayPass has the codes of the errors that another attempt, or a new token, can end.
var mayPass = map[codes.Code]bool{codes.Unavailable: true, codes.Unauthenticated: true, codes.InvalidArgument: true}

type attempts struct {
	mutex sync.Mutex
	// count, lastErr and isInDoubt are about the RPC that the caller has asked for.
	count   int
	lastErr error
	// isInDoubt says that an attempt before the last one may have been executed.
	isInDoubt bool
	// loginCount has the logins that the client has made by itself.
	loginCount int
	// successCount has all other RPCs, such as those of a lock.
	successCount int
	// roundCount says how often a package has made the call.
	roundCount int
}

// beginRound is for a package that makes the call, perhaps again after a response that it does not accept.
func (a *attempts) beginRound() {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.count = 0
	a.roundCount++
}

func (a *attempts) beginning(c *call, method string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if method != c.method {
		return
	}
	if a.count > 0 {
		report("repeated", facts{"method": method, "error": errorFacts(a.lastErr)})
		code := statusOf(a.lastErr).Code()
		a.isInDoubt = a.isInDoubt || (code != codes.Unauthenticated && code != codes.InvalidArgument)
	}
	a.count++
}

func (a *attempts) ended(c *call, method string, err error) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	switch {
	case method == c.method:
		a.lastErr = err
	case method == loginMethod:
		a.loginCount++
	case err == nil:
		a.successCount++
	}
}

func (a *attempts) hasSucceeded() bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return a.successCount > 0
}

// outcome is the error for the caller, if the client has returned this one.
func (a *attempts) outcome(c *call, err error) error {
	if err == nil {
		return nil
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	known := statusOf(err)
	if a.count > 0 && c.ctx.Err() == nil && mayPass[known.Code()] {
		report("failed", facts{
			"method": c.method, "error": errorFacts(err), "attemptCount": a.count, "loginCount": a.loginCount,
			"hasUser": c.user.password != "",
		})
	}
	if a.isInDoubt && known.Code() != codes.Unavailable {
		// A second Revoke does not find the lease, for example. The caller must not take that for a rejection.
		return status.Errorf(codes.Unknown, "%s (after an attempt that may have been executed)", known.Message())
	}
	return known.Err()
}
