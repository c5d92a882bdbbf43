import {expect, test} from 'vitest';
import {ownFramesOf} from './lead.ts';

test.each([
  ['/usr/local/go/src/', '/root/go/pkg/mod/', '/work/etcd/server/'],
  ['', '', 'go.etcd.io/etcd/server/v3/'],
])('the place of a failure is in etcd, if Go is in %j', (go, modules, etcd) => {
  const frames = [
    ['time.Since', `${go}time/time.go`],
    ['semver.MustParse', `${modules}github.com/!masterminds/semver/v3@v3.5.0/version.go`],
    ['raft.(*raft).Step', `${modules}go.etcd.io/raft/v3@v3.7.0/raft.go`],
    ['rafthttp.serverVersion', `${etcd}etcdserver/api/rafthttp/util.go`],
  ];
  const stack = frames.map(([name, file]) => `${name}(...)\n\t${file}:7`).join('\n');
  expect(ownFramesOf({stack}).map(({name}) => name)).toEqual(['raft.(*raft).Step', 'rafthttp.serverVersion']);
});
