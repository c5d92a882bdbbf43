// base/go-packages.ts: the packages in a Go program that are plumbing, by what they do. A finding is not placed in them, and a
// story leaves them out.
//
// Where a stall can be depends on this table, and so do the names of leaks. So another kind for a package changes stored runs.

/** Import paths. One that ends with `/` includes the packages below it. */
const PACKAGES = {
  runtime: ['runtime', 'internal/runtime/', 'internal/bytealg'],
  'system calls': ['syscall', 'internal/runtime/syscall/linux', 'internal/syscall/unix', 'internal/poll'],
  files: ['os', 'io', 'io/fs', 'io/ioutil', 'bufio', 'path/filepath', 'go.etcd.io/etcd/client/pkg/v3/fileutil'],
  network: ['net'],
  locks: ['sync', 'sync/atomic', 'internal/sync'],
  tests: ['testing'],
  logger: ['go.uber.org/zap/', 'go.uber.org/zap/zapcore'],
  'logger up to 3.4': ['github.com/coreos/pkg/capnslog'],
  'other logs': [
    'log',
    'google.golang.org/grpc/grpclog',
    'google.golang.org/grpc/internal/grpclog',
    'go.opentelemetry.io/',
  ],
  metrics: [
    'github.com/prometheus/',
    'github.com/prometheus/client_golang/prometheus',
    'go.etcd.io/etcd/pkg/v3/traceutil',
    'go.etcd.io/etcd/pkg/traceutil',
  ],
  text: ['fmt', 'strconv', 'strings', 'errors', 'time'],
  data: [
    'bytes',
    'slices',
    'sort',
    'maps',
    'math/',
    'unicode/',
    'reflect',
    'context',
    'encoding/',
    'encoding/json',
    'google.golang.org/protobuf/',
    'google.golang.org/protobuf/proto',
    'google.golang.org/protobuf/internal/impl',
  ],
  units: ['github.com/dustin/go-humanize', 'github.com/coreos/go-semver/semver'],
} as const;

type PackageKind = keyof typeof PACKAGES;

export const LOGGERS: readonly PackageKind[] = ['logger', 'logger up to 3.4'];

function patternsOf(path: string): string[] {
  const plain = path.replace(/\/$/, '');
  const lastPart = plain.slice(plain.lastIndexOf('/') + 1);
  return [`${RegExp.escape(plain)}${path === plain ? '\\.' : '[./]'}`, `${RegExp.escape(lastPart)}\\.`];
}

/**
 * Returns the test whether a function is in a package of these kinds. Its name can have the import path, or only the last
 * part of it, as in `zap.(*Logger).Info`.
 */
export function inPackages(...kinds: readonly PackageKind[]): (name: string) => boolean {
  const pattern = new RegExp(`^(?:${kinds.flatMap((kind) => PACKAGES[kind].flatMap(patternsOf)).join('|')})`);
  return (name) => pattern.test(name);
}
