// The sign of a crash is the same in every run, and in no other crash.

import {expect, test} from 'vitest';
import {crashSignOf} from './crash-sign.ts';

const STACK = `goroutine 7 [running]:
go.etcd.io/etcd/pkg/v3/jobs.(*queue).run.func1()
\tqueue.go:20 +0x54
panic({0x1, 0x2})
\truntime/panic.go:809 +0x125
go.etcd.io/etcd/server/v3/some.(*store).Read(0x1, {0x0?, 0x2})
\tstore.go:9 +0x4b`;

test.each([
  ['runtime error: index out of range [3] with length 2', 'some.(*store).Read'],
  [
    "failed to find database snapshot file (snap: snapshot file doesn't exist)",
    'failed to find database snapshot file',
  ],
  ['open /var/lib/m1/db: the file has 3 bad pages', 'the file has'],
  ['bad 17', 'some.(*store).Read'],
])('%s', (error, sign) => {
  expect(crashSignOf({check: 'panic', error, stack: STACK})).toBe(sign);
  expect(crashSignOf({check: 'hangs', error, stack: STACK})).toBeUndefined();
});
