// Package e2e keeps in go.mod what the Go tests of `etcdsim bug-report` import.
// explain/bug-report/go-test.long.test.ts compiles such tests in this module, and so shares the build cache of etcd.
package e2e

import (
	_ "github.com/stretchr/testify/require"
	_ "go.etcd.io/etcd/tests/v3/framework/e2e"
)
