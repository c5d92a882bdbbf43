// commands/stress/chosen-tests.ts: the tests that `-run` chooses, each with a pattern that runs it alone with the same subtests.
// Only the division of the pattern is ours. The test binary matches the names, so its regular expressions are Go's.

/** Benchmarks are listed too. */
const TEST_NAME = /^(?:Test|Example|Fuzz)[\p{L}\p{N}_]*$/u;

/** Parentheses mean nothing inside of square brackets. go: splitRegexp in testing/match.go. */
function dividedAt(separator: '|' | '/', pattern: string): string[] {
  const parts = [''];
  let [bracketDepth, parenthesisDepth] = [0, 0];
  for (const [token] of pattern.matchAll(/\\?./gs)) {
    if (token === '[') bracketDepth++;
    else if (token === ']') bracketDepth = Math.max(0, bracketDepth - 1);
    else if (bracketDepth === 0) parenthesisDepth += Number(token === '(') - Number(token === ')');
    if (token === separator && bracketDepth === 0 && parenthesisDepth === 0) parts.push('');
    else parts[parts.length - 1] += token;
  }
  return parts;
}

/** The pattern of each test, by its name. `list` returns what the binary prints for `-test.list` with that expression. */
export async function chosenTests(
  pattern: string,
  list: (expression: string) => Promise<readonly string[]>,
): Promise<Map<string, string>> {
  const patterns = new Map<string, string>();
  for (const alternative of dividedAt('|', pattern)) {
    const [tests = '', ...subtests] = dividedAt('/', alternative);
    // `-run` reads a space as an underscore, and `-list` does not.
    const lines = await list(tests.replaceAll(/\s/g, '_') || '.');
    for (const test of lines.filter((line) => TEST_NAME.test(line))) {
      const own = [`^${test}$`, ...subtests].join('/');
      patterns.set(test, patterns.has(test) ? `${patterns.get(test)}|${own}` : own);
    }
  }
  return patterns;
}
