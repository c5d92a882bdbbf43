// commands/pull-request/code-files.ts: whether a changed file can change etcd, etcdctl or etcdutl. What is not known to be harmless can.

import {tokensOf} from './go-source.ts';

/** etcd's `tests`, `tools` and `contrib` have programs of their own, which the server does not import. */
const NO_CODE = [
  /(\.md|_test\.go|\.sample)$/,
  /^(\.github|\.devcontainer|Documentation|contrib|hack|logos|tests|tools)\//,
  /(^|\/)(OWNERS(_ALIASES)?|LICENSE|DCO|\.gitignore|Dockerfile[\w.-]*|Procfile[\w.-]*)$/,
  /^(bill-of-materials[\w.]*\.json|codecov\.yml)$/,
  // These two set the flags of the compiler and the linker.
  /^scripts\/(?!build(_lib)?\.sh$)/,
];

/** A failpoint is a block of comments. */
const failpointsOf = (source: string): string => (source.match(/\/\/ *gofail:.*(\n\s*\/\/.*)*/g) ?? []).join();

/** With cgo, comments are C, and gofail turns them into code. */
export const differsOnlyInComments = (before: string, after: string): boolean =>
  !/import "C"/.test(before) &&
  failpointsOf(before) === failpointsOf(after) &&
  tokensOf(`\n${before}\n`) === tokensOf(`\n${after}\n`);

/** `command`: the user's build command, which can run any script. */
export const isNoCode = (file: string, command = ''): boolean =>
  NO_CODE.some((pattern) => pattern.test(file)) && !command.includes(file);

/** What a test needs of a change, apart from the code that it tests. etcd's `tests` also has the helpers of its suites. */
export const isOfTests = (file: string): boolean =>
  /_test\.go$|(^|\/)testdata\/|^tests\//.test(file) && !/(^|\/)go\.(mod|sum)$/.test(file);
