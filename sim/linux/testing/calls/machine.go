package main

import (
	"context"
	"math/rand"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// A real machine may be late by any time, so only what is early would be wrong.
func timers(random *rand.Rand, _ string) {
	for step := 0; step < 8; step++ {
		wanted := time.Duration(random.Intn(4000)) * time.Microsecond
		start := time.Now()
		kind := pick(random, "sleep", "timer", "context", "nanosleep", "stopped")
		switch kind {
		case "sleep":
			time.Sleep(wanted)
		case "timer":
			<-time.NewTimer(wanted).C
		case "context":
			ctx, cancel := context.WithTimeout(context.Background(), wanted)
			<-ctx.Done()
			cancel()
		case "nanosleep":
			for left := syscall.NsecToTimespec(int64(wanted)); syscall.Nanosleep(&left, &left) != nil; {
			}
		case "stopped":
			say("stop", time.AfterFunc(time.Hour, func() { say("too early") }).Stop())
			time.Sleep(wanted)
		}
		say(kind, wanted, time.Since(start) >= wanted)
	}
}

func machine(random *rand.Rand, folder string) {
	path, err := os.Executable()
	_, statErr := os.Stat(path)
	say("executable", filepath.Base(path), err, statErr)
	loopback := must(net.InterfaceByName("lo"))
	say("lo", loopback.Flags, loopback.MTU, must(loopback.Addrs())[0])
	name := pick(random, "Europe/Berlin", "America/New_York", "Asia/Kolkata", "Australia/Sydney", "Nowhere/City")
	zone, err := time.LoadLocation(name)
	say("zone", name, err)
	for count := 0; err == nil && count < 20; count++ {
		moment := time.Unix(int64(400_000_000+random.Intn(1_300_000_000)), 0).In(zone)
		say(moment.String(), moment.IsDST())
	}
	var space syscall.Statfs_t
	say("statfs", syscall.Statfs(folder, &space), space.Bavail > 0)
	os.WriteFile(filepath.Join(folder, "new"), nil, 0o644)
	say("modified now", time.Since(must(os.Stat(filepath.Join(folder, "new"))).ModTime()).Abs() < time.Minute)
}

// The parts below are only for the simulation.

func unknown(_ *rand.Rand, folder string) {
	socket := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	say(syscall.SetsockoptInt(socket, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1))
	say(syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_RCVLOWAT, 10))
	_, err := net.ListenPacket("udp4", "127.0.0.1:0")
	say(err)
	say(syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{192, 0, 2, 1}, Port: 80}))
	_, err = syscall.Socket(syscall.AF_PACKET, syscall.SOCK_RAW, 0)
	say(err)
	const collapseRange = 8
	say(syscall.Fallocate(int(must(os.Create(filepath.Join(folder, "file"))).Fd()), collapseRange, 0, 4096))
}

func synced(_ *rand.Rand, _ string) {
	for name, flag := range map[string]int{"/sync": os.O_SYNC, "/dsync": syscall.O_DSYNC, "/plain": 0} {
		must(os.OpenFile(name, os.O_CREATE|os.O_WRONLY|flag, 0o600)).WriteString("data")
	}
}

func userTimeout(_ *rand.Rand, _ string) {
	const tcpUserTimeout = 18
	connection := must(net.Dial("tcp", "peer:80")).(*net.TCPConn)
	must(connection.SyscallConn()).Control(func(fd uintptr) {
		syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, 3000)
	})
	time.Sleep(2 * time.Second)
	start := time.Now()
	connection.Write([]byte("a"))
	_, err := connection.Read(make([]byte, 1))
	say(err != nil, time.Since(start).Round(time.Second))
}
