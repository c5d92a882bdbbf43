// Paths of a diff, and the names that builds of etcd have for those files.
import {expect, test} from 'vitest';
import {recordedFiles} from './source-files.ts';

/** Each file has one function, which is named after it. */
function match(paths: string[], files: string[], differing: string[] = []) {
  const program = {files, functionsIn: (file) => [{name: file, fullName: file}], linesIn: () => new Map()};
  const sides = paths.map((path) => ({path, texts: new Map()}));
  const found = recordedFiles(sides, program, new Set(differing));
  return paths.map((path) => found.get(path));
}

test.each([
  ['go.etcd.io/etcd/server/v3/embed/etcd.go', 'go.etcd.io/etcd/client/v3/client.go'],
  ['go.etcd.io/etcd/server/v3@v3.7.5/embed/etcd.go', 'go.etcd.io/etcd/client/v3@v3.7.5/client.go'],
  ['/src/v1/etcd/server/embed/etcd.go', '/src/v1/etcd/client/v3/client.go'],
])('%s', (...files) => {
  const paths = ['server/embed/etcd.go', 'client/v3/client.go', 'client/v2/client.go', 'etcdctl/main.go'];
  expect(match(paths, files)).toEqual([...files, undefined, undefined]);
});

test('all files have one root, which is the one whose code differs', () => {
  const [raft, etcd] = ['go.etcd.io/raft/v3@v3.7.0/storage.go', 'go.etcd.io/etcd/server/v3/storage/storage.go'];
  expect(match(['storage.go', 'log.go'], ['log/log.go', etcd, raft], [raft])).toEqual([raft, undefined]);
  expect(match(['storage.go'], [etcd, raft], [etcd])).toEqual([etcd]);
});

test('a vendored file has the name of its module', () => {
  const file = 'google.golang.org/grpc@v1.83.0/server.go';
  expect(match(['vendor/google.golang.org/grpc/server.go'], [file])).toEqual([file]);
});
