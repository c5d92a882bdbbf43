package main

import (
	"bytes"
	"hash/crc32"
	"math/rand"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

const (
	keepSize  = 1
	punchHole = 2
	ofdGet    = 36
	ofdSet    = 37
)

func describe(stat *syscall.Stat_t, numbers map[uint64]int) []any {
	size := stat.Size
	if stat.Mode&syscall.S_IFDIR != 0 {
		size = 0
	}
	if _, isKnown := numbers[stat.Ino]; !isKnown {
		numbers[stat.Ino] = len(numbers)
	}
	return []any{stat.Mode, size, numbers[stat.Ino], stat.Nlink > 0}
}

func files(random *rand.Rand, folder string) {
	name := func() string { return pick(random, "a", "b", "c", "d", "d/a", "d/e", "a/b") }
	at := func(name string) string { return filepath.Join(folder, name) }
	fds := []int{-1, -1, -1, -1}
	numbers := map[uint64]int{}
	// Linux gives the number of a removed file to a new one, unless it is still open.
	var kept []int
	keep := func(name string) {
		if fd, err := syscall.Open(at(name), syscall.O_RDONLY, 0); err == nil {
			kept = append(kept, fd)
		}
	}
	for step := 0; step < 300; step++ {
		slot := random.Intn(len(fds))
		fd, one, other := fds[slot], name(), name()
		offset, length := int64(random.Intn(9000)), random.Intn(5000)
		data := bytes.Repeat([]byte{byte(1 + step%250)}, length)
		var stat syscall.Stat_t
		isFile := syscall.Fstat(fd, &stat) != nil || stat.Mode&syscall.S_IFDIR == 0
		switch call := random.Intn(21); {
		case call < 4:
			flags := pick(random, syscall.O_RDONLY, syscall.O_WRONLY, syscall.O_RDWR, syscall.O_RDWR) |
				pick(random, 0, syscall.O_CREAT, syscall.O_CREAT, syscall.O_CREAT|syscall.O_EXCL) |
				pick(random, 0, 0, 0, syscall.O_APPEND, syscall.O_TRUNC, syscall.O_SYNC)
			opened, err := syscall.Open(at(one), flags, pick[uint32](random, 0o600, 0o666, 0o755))
			say("open", one, flags, slot, err)
			if err == nil {
				syscall.Close(fd)
				fds[slot] = opened
				keep(one)
			}
		case call == 4:
			say("mkdir", one, syscall.Mkdir(at(one), pick[uint32](random, 0o700, 0o777)))
			keep(one)
		case call == 5:
			say("rename", one, other, syscall.Rename(at(one), at(other)))
		case call == 6:
			say("unlink", one, syscall.Unlink(at(one)))
		case call == 7:
			say("rmdir", one, syscall.Rmdir(at(one)))
		case call == 8:
			if err := syscall.Stat(at(one), &stat); err != nil {
				say("stat", one, err)
			} else {
				say(append([]any{"stat", one}, describe(&stat, numbers)...)...)
			}
		case call == 9:
			entries, err := os.ReadDir(at(pick(random, ".", one)))
			say("list", one, entries, err)
		case call == 10:
			say("chmod", one, syscall.Chmod(at(one), pick[uint32](random, 0o700, 0o755)))
		case call == 11:
			say("fsync", slot, syscall.Fsync(fd))
		case call == 12 && fd >= 0:
			say(append([]any{"fstat", slot}, describe(&stat, numbers)...)...)
		case call == 13:
			say("times", one, os.Chtimes(at(one), time.Time{}, time.Unix(offset, 0)), syscall.Stat(at(one), &stat), stat.Mtim.Sec == offset)
		case !isFile:
		case call == 14:
			count, err := syscall.Write(fd, data)
			say("write", slot, count, err)
		case call == 15:
			count, err := syscall.Pwrite(fd, data, offset)
			say("pwrite", slot, offset, count, err)
		case call == 16:
			count, err := syscall.Read(fd, data)
			say("read", slot, count, crc32.ChecksumIEEE(data), err)
		case call == 17:
			count, err := syscall.Pread(fd, data, offset)
			say("pread", slot, offset, count, crc32.ChecksumIEEE(data), err)
		case call == 18:
			position, err := syscall.Seek(fd, offset-2000, random.Intn(3))
			say("seek", slot, position, err)
		case call == 19:
			say("truncate", slot, offset, syscall.Ftruncate(fd, offset))
		case call == 20:
			mode := pick[uint32](random, 0, keepSize, keepSize|punchHole)
			say("fallocate", slot, mode, offset, length, syscall.Fallocate(fd, mode, offset, int64(length)))
		}
	}
	for _, fd := range append(fds, kept...) {
		syscall.Close(fd)
	}
}

func locks(random *rand.Rand, folder string) {
	open := func() int {
		return must(syscall.Open(filepath.Join(folder, "lock"), syscall.O_CREAT|pick(random, syscall.O_RDWR, syscall.O_RDWR, syscall.O_RDONLY), 0o600))
	}
	fds := []int{open(), open(), open()}
	for step := 0; step < 200; step++ {
		slot := random.Intn(len(fds))
		lock := syscall.Flock_t{
			Type:  pick[int16](random, syscall.F_RDLCK, syscall.F_WRLCK, syscall.F_UNLCK),
			Start: int64(random.Intn(6)),
			Len:   int64(random.Intn(4)),
		}
		switch random.Intn(8) {
		case 0:
			say("close", slot, syscall.Close(fds[slot]))
			fds[slot] = open()
		case 1, 2:
			how := pick(random, syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN)
			say("flock", slot, how, syscall.Flock(fds[slot], how|syscall.LOCK_NB))
		case 3:
			lock.Type = pick[int16](random, syscall.F_RDLCK, syscall.F_WRLCK)
			err := syscall.FcntlFlock(uintptr(fds[slot]), pick(random, syscall.F_GETLK, ofdGet), &lock)
			say("ask", slot, lock.Type == syscall.F_UNLCK, err)
		default:
			command := pick(random, syscall.F_SETLK, ofdSet, ofdSet)
			say("lock", slot, command, lock, syscall.FcntlFlock(uintptr(fds[slot]), command, &lock))
		}
	}
	for _, fd := range fds {
		syscall.Close(fd)
	}
}
