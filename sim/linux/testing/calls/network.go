package main

import (
	"fmt"
	"io"
	"math/rand"
	"net"
	"path/filepath"
	"sort"
	"syscall"
	"time"
)

type stream interface {
	net.Conn
	CloseWrite() error
}

// A side reads only what it knows is on its way, so no result depends on timing.
func converse(random *rand.Rand, sides [2]stream) {
	var unread [2]int
	var hasShutDown [2]bool
	for step := 0; step < 12; step++ {
		side := random.Intn(2)
		switch choice := random.Intn(7); {
		case choice < 3:
			count, err := sides[side].Write(make([]byte, 1+random.Intn(3000)))
			unread[1-side] += count
			say("write", side, count, err)
		case choice == 3 && !hasShutDown[side]:
			hasShutDown[side] = true
			say("shut down", side, sides[side].CloseWrite())
		case unread[side] > 0:
			count, err := io.ReadFull(sides[side], make([]byte, 1+random.Intn(unread[side])))
			unread[side] -= count
			say("read", side, count, err)
		default:
			limit := map[bool]time.Duration{true: time.Minute, false: time.Millisecond}[hasShutDown[1-side]]
			sides[side].SetReadDeadline(time.Now().Add(limit))
			_, err := sides[side].Read(make([]byte, 1))
			sides[side].SetReadDeadline(time.Time{})
			say("read nothing", side, err)
		}
	}
	for side, count := range unread {
		io.ReadFull(sides[side], make([]byte, count))
	}
	if tcp, isTcp := sides[0].(*net.TCPConn); isTcp && !hasShutDown[0] && random.Intn(2) == 0 {
		say("linger", tcp.SetLinger(0))
	}
	sides[0].Close()
	_, err := sides[1].Read(make([]byte, 1))
	say("after close", err, sides[1].Close())
}

func sockets(random *rand.Rand, folder string) {
	var listeners []net.Listener
	for step := 0; step < 20; step++ {
		if len(listeners) == 0 || random.Intn(3) == 0 {
			place := pick(random,
				[2]string{"tcp4", "127.0.0.1:0"},
				[2]string{"tcp4", "127.0.0.1:0"},
				[2]string{"unix", filepath.Join(folder, pick(random, "a", "b"))},
				[2]string{"unix", fmt.Sprint("@", folder, random.Intn(2))})
			listener, err := net.Listen(place[0], place[1])
			say("listen", place[0], err)
			if err == nil {
				listeners = append(listeners, listener)
			}
			continue
		}
		index := random.Intn(len(listeners))
		address := listeners[index].Addr()
		switch random.Intn(5) {
		case 0:
			listeners[index].Close()
			listeners = append(listeners[:index], listeners[index+1:]...)
			_, err := net.Dial(address.Network(), address.String())
			say("dial after close", err)
		case 1:
			_, err := net.Listen(address.Network(), address.String())
			say("listen again", err)
		default:
			client := must(net.Dial(address.Network(), address.String()))
			server := must(listeners[index].Accept())
			say("addresses", client.RemoteAddr().String() == address.String(), server.LocalAddr().String() == address.String(),
				server.RemoteAddr().String() == client.LocalAddr().String())
			converse(random, [2]stream{client.(stream), server.(stream)})
		}
	}
	for _, listener := range listeners {
		listener.Close()
	}
}

func epoll(random *rand.Rand, _ string) {
	const edge, oneShot = 1 << 31, 1 << 30
	poller := must(syscall.EpollCreate1(0))
	pipes := [][]int{{0, 0}, {0, 0}}
	for _, pipe := range pipes {
		syscall.Pipe2(pipe, syscall.O_NONBLOCK)
	}
	for step := 0; step < 100; step++ {
		index, end := random.Intn(len(pipes)), random.Intn(2)
		pipe := pipes[index]
		switch random.Intn(6) {
		case 0, 1:
			// Linux signals the writing end anew with each read, which no program relies on.
			mode := pick[uint32](random, 0, oneShot, uint32(1-end)*edge)
			event := syscall.EpollEvent{Events: syscall.EPOLLIN | syscall.EPOLLOUT | mode, Fd: int32(2*index + end)}
			operation := pick(random, syscall.EPOLL_CTL_ADD, syscall.EPOLL_CTL_MOD, syscall.EPOLL_CTL_DEL)
			say("control", operation, event.Fd, event.Events, syscall.EpollCtl(poller, operation, pipe[end], &event))
		case 2:
			count, err := syscall.Write(pipe[1], make([]byte, 1+random.Intn(20)))
			say("write", index, count, err)
		case 3:
			count, err := syscall.Read(pipe[0], make([]byte, 1+random.Intn(40)))
			say("read", index, count, err)
		default:
			events := make([]syscall.EpollEvent, 8)
			count, err := syscall.EpollWait(poller, events, 0)
			events = events[:count]
			sort.Slice(events, func(a, b int) bool { return events[a].Fd < events[b].Fd })
			say("wait", events, err)
		}
	}
	for _, fd := range append(append(pipes[0], pipes[1]...), poller) {
		syscall.Close(fd)
	}
}
