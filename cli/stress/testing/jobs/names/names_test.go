package names

import "testing"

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
