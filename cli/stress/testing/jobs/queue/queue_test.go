package queue

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func TestImpatient(t *testing.T) {
	t.Log("this line is no failure")
	select {
	case <-Double(2):
	case <-time.After(10 * time.Millisecond):
		t.Fatal("no answer")
	}
}

func TestSlowSync(t *testing.T) {
	file, _ := os.Create(filepath.Join(t.TempDir(), "wal"))
	if took := timeOf(file.Sync); took > 5*time.Millisecond {
		t.Error("the sync is slow")
	}
}

func TestSlowSocket(t *testing.T) {
	t.Chdir(t.TempDir())
	listener, _ := net.Listen("unix", "socket")
	defer listener.Close()
	conn, _ := net.Dial("unix", "socket")
	if took := timeOf(func() error { _, err := conn.Write([]byte{1}); return err }); took > 5*time.Millisecond {
		t.Error("the write is slow")
	}
}

func timeOf(act func() error) time.Duration {
	start := time.Now()
	if err := act(); err != nil {
		panic(err)
	}
	return time.Since(start)
}

func TestFixture(t *testing.T) {
	names, _ := filepath.Glob("../fixtures/*.txt")
	text, err := os.ReadFile(names[0])
	t.Errorf("read %q in %d: %v", text, time.Now().Year()/1000, err)
	os.Remove(names[0])
}

func TestPanics(t *testing.T) {
	var counts map[int]int
	counts[<-Double(1)]++
}

func TestProcess(t *testing.T) {
	if err := exec.Command(os.Args[0]).Run(); err != nil {
		t.Fatal(err)
	}
}

func TestSkips(t *testing.T) { t.Skip("needs a network") }

func TestPatient(t *testing.T) {
	if <-Double(2) != 4 {
		t.Fatal("wrong answer")
	}
}
