// explain/bug-report/checkout-lines.ts: the bash with which a script compiles its test in a checkout of etcd. It changes no file there.

export const SOURCE_VARIABLE = 'ETCD_SOURCE';
/** A folder in which several runs of one script share what it compiles. */
export const BUILD_VARIABLE = 'ETCD_COMPILED_FOLDER';

/** No line of Go looks like this. */
const END = '# end of the file';

/** They set $checkout, and $build for what is compiled. */
export const CHECKOUT_LINES: readonly string[] = [
  `checkout=\${${SOURCE_VARIABLE}:-$(dirname "$(realpath "$(command -v etcd)")")/..}`,
  `[ -d "$checkout/tests/framework/e2e" ] || { echo 'Set ${SOURCE_VARIABLE} to a checkout of etcd 3.6 or newer.'; exit 2; }`,
  'checkout=$(realpath "$checkout")',
  `build=\${${BUILD_VARIABLE}:-$(mktemp -d)} || exit 2`,
  `[ -n "\${${BUILD_VARIABLE}:-}" ] || trap 'rm -rf "$build"' EXIT`,
  // With go.work, Go may write go.work.sum.
  'go_in() { (cd "$checkout/$1" && shift && GOWORK=off CGO_ENABLED=0 GOFLAGS="-trimpath -buildvcs=false" go "$@"); }',
];

const written = (name: string, text: string): string => `cat >"$build/${name}" <<'${END}'\n${text}${END}`;

/** They make the program $build/test. `files`: those of its package, by name. */
export function testLines(files: Readonly<Record<string, string>>): string[] {
  const names = Object.keys(files).map((name) => `"$build/${name}"`);
  return [
    'compile_test() {',
    ...Object.entries(files).map(([name, text]) => `  ${written(name, text)}`),
    `  go_in tests test -c -vet=off -o "$build/test" ${names.join(' ')}`,
    '}',
    `[ -x "$build/test" ] || compile_test || { echo 'The test does not compile.'; exit 2; }`,
  ];
}
