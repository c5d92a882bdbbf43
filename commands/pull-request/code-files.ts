// commands/pull-request/code-files.ts: whether a changed file can change etcd, etcdctl or etcdutl. What is not known to be harmless can.

/** etcd's `tests`, `tools` and `contrib` have programs of their own, which the server does not import. */
const NO_CODE = [
  /(\.md|_test\.go|\.sample)$/,
  /^(\.github|\.devcontainer|Documentation|contrib|hack|logos|tests|tools)\//,
  /(^|\/)(OWNERS(_ALIASES)?|LICENSE|DCO|\.gitignore|Dockerfile[\w.-]*|Procfile[\w.-]*)$/,
  /^(bill-of-materials[\w.]*\.json|codecov\.yml)$/,
  // These two set the flags of the compiler and the linker.
  /^scripts\/(?!build(_lib)?\.sh$)/,
];

const TOKEN = /\/\/.*|\/\*[\s\S]*?\*\/|`[^`]*`|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\w+|\S|\n/g;
/** The compiler reads these comments. */
const DIRECTIVE = /^\/\/(go:|line |export | ?\+build)/;

/** Without comments and spaces. A line end can end a statement, so each run of them stays as one. */
const tokensOf = (source: string): string =>
  (source.match(TOKEN) ?? [])
    .filter((token) => !/^\/[/*]/.test(token) || DIRECTIVE.test(token))
    .filter((token, at, all) => token !== '\n' || all[at - 1] !== '\n')
    .join(' ');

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
