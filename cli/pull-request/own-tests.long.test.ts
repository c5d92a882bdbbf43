// The tests of a change to a small Go package, alone and in the table of `--heads`. Both builds are the same file, so no campaign follows.
import {once} from 'node:events';
import {existsSync, readFileSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:net';
import {delimiter, dirname, join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findGo, findRealBinaries, hasSandbox} from '../../base/testing/outside.ts';
import {repository} from './testing/repository.ts';

const [go, etcd] = [findGo(), findRealBinaries().get('3.4.23')];
const PATH = [etcd, go && dirname(go), process.env['PATH']].join(delimiter);
const BUILD = ['healthy', '--build', 'mkdir bin; cp "$(command -v etcd)" bin', '--jobs', '1', '--json'];

const CODE = `package box

func Double(n int) int { return n + 2 }

type Job struct {
	Result int
	Done   chan struct{}
}

func (j *Job) Run(work func() int) {
	close(j.Done)
	j.Result = work()
}
`;
const BASE = {'go.mod': 'module example.com/box\n\ngo 1.21\n', 'box.go': CODE, '.gitignore': 'etcdsim-*\n'};
const DOUBLED = CODE.replace('n + 2', 'n * 2');

const testsOf = (bodies, imports = []) =>
  [
    'package box',
    ...['testing', ...imports].map((name) => `import "${name}"`),
    ...Object.entries(bodies).map(([name, body]) => `func ${name}(t *testing.T) {\n${body}\n}`),
  ].join('\n\n');
const THREE = 'if Double(3) != 6 { t.Fatal("wrong double") }';

test.runIf(go && etcd)(
  'each new test runs with the change and without it',
  async () => {
    const {folder, commit, start, expectNoWorktree} = repository(BASE);
    const late = `j := &Job{Done: make(chan struct{})}
go j.Run(func() int { return 1 })
<-j.Done
time.Sleep(20 * time.Millisecond)
if j.Result != 1 { t.Fatal("no result") }`;
    const bodies = {
      TestFix: THREE,
      TestControl: 'if Double(2) != 4 { t.Fatal("four") }',
      TestNew: 'if !errors.Is(ErrNew, ErrNew) { t.Fatal("new") }',
      TestBroken: 'if Double(0) != 2 { t.Fatal("zero") }',
      TestNever: 't.Fatal("never")',
      TestSkips: 't.Skip("needs failpoints")',
    };
    const inOrder = DOUBLED.replace('\tclose(j.Done)\n\tj.Result = work()', '\tj.Result = work()\n\tclose(j.Done)');
    commit({
      'box.go': `${inOrder}\nvar ErrNew error\n`,
      'box_test.go': testsOf(bodies, ['errors']),
      'late_test.go': testsOf({TestLate: late}, ['time']),
    });
    const {code, stdout} = await start(BUILD, {PATH}).end();
    const {reason, ownTests} = JSON.parse(stdout);
    expect([code, reason]).toEqual([1, 'its own test fails: TestBroken']);
    expect(Object.fromEntries(ownTests.map(({name, verdict}) => [name, verdict]))).toEqual({
      TestFix: 'fails-without',
      TestControl: 'passes-without',
      TestNew: 'needs-change',
      TestBroken: 'fails-with',
      TestNever: 'fails-on-both',
      TestSkips: 'not-run',
      TestLate: 'fails-if-late',
    });
    expect(ownTests.at(-1).detail).toMatch(/late at box\.go:1[12]/);
    const log = join(folder, 'etcdsim-pull-request', 'own-tests', 'TestFix.without.log');
    expect(readFileSync(log, 'utf8')).toContain('wrong double');
    expectNoWorktree();
  },
  300_000,
);

test.runIf(go && etcd && hasSandbox())(
  'several heads make one table, each in a sandbox, and a second command goes on with it',
  async () => {
    const {top, folder, git, commit, start} = repository(BASE);
    const server = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
    onTestFinished(() => server.close());
    await once(server, 'listening');
    const [secret, written] = [join(top, 'secret'), join(folder, 'written')];
    writeFileSync(secret, 'secret');
    const confined = `if os.Getenv("MY_TOKEN") != "" { t.Fatal("the environment") }
if _, err := os.ReadFile("${secret}"); err == nil { t.Fatal("a file") }
if _, err := net.Dial("tcp", "127.0.0.1:${server.address().port}"); err == nil { t.Fatal("the network") }
if os.WriteFile("${join(folder, '.git', 'objects', 'written')}", nil, 0o600) == nil { t.Fatal("the repository") }
os.WriteFile("${written}", nil, 0o600)
${THREE}`;
    const head = (name, files, message) => {
      git('checkout', '--quiet', '--detach', 'main');
      git('update-ref', name, commit(files, message));
    };
    head('refs/pull/2/head', {'box.go': DOUBLED, 'a_test.go': testsOf({TestA: confined}, ['net', 'os'])}, 'Fixes #1');
    const broken = {'box.go': `${CODE}\nvar x int\n`, 'b_test.go': testsOf({TestB: 'if x == 0 { t.Fatal("b") }'})};
    head('refs/heads/broken', broken, 'Break\n\nEtcdsim-Accept: own-tests');
    head('refs/heads/conflict', {'.gitignore': 'theirs\n'}, 'Conflict\n\nCloses #1');
    git('checkout', '--quiet', 'main');
    commit({'.gitignore': 'etcdsim-*\nours\n'});
    const table = async (...more) => {
      const args = [...BUILD, '--heads', 'conflict,2', '--heads', 'broken', ...more];
      const {code, stdout, stderr} = await start(args, {PATH, MY_TOKEN: 'secret'}).end();
      return {code, stderr, rows: JSON.parse(stdout).rows.map(({label, verdict}) => `${label} ${verdict}`)};
    };
    expect(await table('--shard', '2/2')).toMatchObject({code: 3, rows: ['#2 fixes']});
    const whole = await table();
    expect(whole).toMatchObject({code: 1, rows: ['broken harmful', '#2 fixes', 'conflict not-tested']});
    expect([whole.stderr.includes('2 left to review'), whole.stderr.includes('building the base')]).toEqual([
      true,
      false,
    ]);
    expect([existsSync(written), git('status', '--porcelain')]).toEqual([false, '']);
  },
  300_000,
);

test.each([
  [['--heads', '7'], 'git fetch origin refs/pull/7/head:refs/pull/7/head'],
  [['--heads', ','], '--heads: the list is empty'],
  [['--heads', 'topic', '--plant', 'stale-read'], '--plant and --heads cannot be combined'],
])('%j is invalid input', async (args, expected) => {
  const {start} = repository();
  expect(await start([...BUILD, ...args]).end()).toMatchObject({code: 2, stderr: expect.stringContaining(expected)});
});
