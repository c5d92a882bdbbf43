// history/findings/testing/crashes.ts: crashes of a proxy that never happened, as independent findings for tests.
import {type Finding, finding} from '../finding.ts';

/** All have the same error, so only their function tells them apart. */
export const inventedCrash = (name: string, atUs = 1_000_000): Finding =>
  finding('intermediary-exited', {
    program: 'grpc-proxy',
    error: 'runtime error: index out of range [3] with length 3',
    stack: `goroutine 7 [running]:\nexample.org/shop/shelf.${name}(0x1)\n\t/shop/shelf/shelf.go:20 +0x1d`,
    atUs,
  });
