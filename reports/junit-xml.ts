// reports/junit-xml.ts: the XML that CI servers read as results of tests.

/** `failure`: of etcd. `error`: the result cannot be trusted. `skipped`: no success, but no reason to fail either. */
export interface JunitProblem {
  readonly element: 'failure' | 'error' | 'skipped';
  readonly type: string;
  readonly message: string;
  readonly text?: string;
}

export interface JunitTest {
  readonly name: string;
  readonly problem: JunitProblem | undefined;
  readonly seconds?: number;
}

interface JunitSuite {
  readonly name: string;
  readonly className: string;
  readonly tests: readonly JunitTest[];
}

export function xmlOf(suites: readonly JunitSuite[]): string {
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="etcdsim" ${countsOf(suites.flatMap(({tests}) => tests))}>`,
    ...suites.flatMap(suiteLines),
    '</testsuites>\n',
  ].join('\n');
}

function countsOf(tests: readonly JunitTest[]): string {
  const count = (element: JunitProblem['element']) => tests.filter(({problem}) => problem?.element === element).length;
  const time = tests.reduce((sum, {seconds = 0}) => sum + seconds, 0).toFixed(3);
  return `tests="${tests.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}" time="${time}"`;
}

function suiteLines({name, className, tests}: JunitSuite): string[] {
  const cases = tests.map(({name: test, problem, seconds = 0}) => {
    const start = `    <testcase classname="${xmlText(className)}" name="${xmlText(test)}" time="${seconds.toFixed(3)}"`;
    if (problem === undefined) return `${start}/>`;
    const {element, type, message, text = ''} = problem;
    return `${start}>\n      <${element} type="${xmlText(type)}" message="${xmlText(message)}">${xmlText(text)}</${element}>\n    </testcase>`;
  });
  return [`  <testsuite name="${xmlText(name)}" ${countsOf(tests)}>`, ...cases, '  </testsuite>'];
}

function xmlText(text: string): string {
  // XML 1.0 has no place for most control characters, U+FFFE, U+FFFF and single surrogates, not even escaped.
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are replaced here
  const clean = text.replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff\p{Cs}]/gu, '\ufffd');
  return clean.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}
