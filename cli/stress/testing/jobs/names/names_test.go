package names

import (
	"fmt"
	"testing"
)

func subtests(t *testing.T) {
	t.Run("ok", func(t *testing.T) {
		t.Run("A B", func(*testing.T) {})
		t.Run("A|B", func(t *testing.T) { t.Skip("not today") })
	})
	t.Run("bad", func(t *testing.T) { t.Error("always") })
}

func TestA(t *testing.T)   { subtests(t) }
func TestB(t *testing.T)   { subtests(t) }
func TestA_B(t *testing.T) { subtests(t) }

// As a test does that shows the output of other tests.
func TestQuotes(t *testing.T) {
	fmt.Println("=== RUN   TestOther/x\n    --- FAIL: TestOther/x (0.00s)\n--- FAIL: TestOther/y (0.00s)")
	t.Run("ok", func(*testing.T) { fmt.Print("    --- FAIL: TestQuotes/ok (0.00s)\nno line end") })
}
