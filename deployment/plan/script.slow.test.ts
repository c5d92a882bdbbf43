// The script as a program: its arguments, its notes, and what it takes from the operator's shell.
import {spawnSync} from 'node:child_process';
import {readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {describe, expect, test} from 'vitest';
import {temporaryFolder} from '../files/temporary-folder.ts';
import {byHand, word} from './lines.ts';
import {runbookOf} from './runbook.ts';
import {scriptOf} from './script.ts';

const ODD = "it's */$(touch hit)";
const WORK = [
  'echo 1 >file && echo 2 >file && mv file moved',
  'echo "work in $dir: $downtime,$ETCDCTL_USER,$ETCDCTL_WRITE_OUT,$stray,$KUBECONFIG"',
];

function machine({hasPassword = false, commands = WORK, due = undefined, ...states} = {}) {
  const cwd = temporaryFolder();
  const second = {number: '2', byHand: [byHand('edit `the` $(file)')], commands, ...states};
  const parts = [
    {
      title: 'Check',
      contents: [
        {where: 'On each', due, members: due && ['m1', 'm2', ODD], steps: [{number: '1', byHand: [], commands: []}]},
      ],
    },
    {title: 'Work', contents: [{where: 'On two', due, members: ['m1', ODD], steps: [second]}]},
    {title: 'Afterwards', contents: ['Save a backup.']},
  ];
  const members = ['m1', 'm2', ODD].map((name) => ({name, variables: {client: word(name)}}));
  const variables = {dir: '<DATA-DIR>'};
  const runbook = runbookOf({command: 'recover', introduction: [], variables, members, hasPassword, parts}, {});
  writeFileSync(join(cwd, 'steps.sh'), scriptOf(runbook).lines.join('\n'));
  const run = (words, env = {}) => {
    const options = {cwd, env: {PATH: process.env['PATH'], ...env}, input: '\n', encoding: 'utf8'};
    const {status, stdout, stderr} = spawnSync('bash', ['steps.sh', ...words], options);
    return `${stdout}${stderr}exit ${status}`;
  };
  return {cwd, run};
}

describe.runIf(process.platform === 'linux')('the script', () => {
  test('lists and shows its steps without writing a file', () => {
    const {cwd, run} = machine({hasPassword: true});
    expect(run([])).toMatch(/1\. Check \(on each\)\n +2\. Work.*exit 0$/s);
    expect(run(['show', '2', 'm1', 'dir=data'])).toMatch(/# edit `the` \$\(file\).*mv file moved.*dir=data\nexit 0$/s);
    expect(readdirSync(cwd)).toEqual(['steps.sh']);
  });

  test.each([
    ['1', /STOP: name a step, and the member.*exit 2$/s],
    ['9 m1', /STOP: there is no step 9.*exit 2$/s],
    ['next m1', /STOP: next does not go back.*exit 2$/s],
    ['1 m9', /STOP: the inputs show no member m9.*exit 2$/s],
    ['2 m2', /STOP: step 2 is only for m1 and.*exit 2$/s],
    ['1 m1 only=', /STOP: only is not a NAME=VALUE.*exit 2$/s],
    ['1 m1', /STOP: no input shows.*dir=<DATA-DIR>: its data directory.*exit 1$/s],
    ['1 m1 dir=', /STOP: no input shows.*exit 1$/s],
    ['2 m1 dir=.', /^Step 2: Work\.\nSTOP: the next step on m1 is 1, not 2.*exit 1$/s],
  ])('refuses %j', (words, expected) => expect(machine().run(words.split(' '))).toMatch(expected));

  test('remembers values, and neither a consent nor the confirmation of work by hand', () => {
    const {cwd, run} = machine();
    expect(run(['1', ODD, 'dir=.', 'downtime=yes', 'by_hand=done'])).toContain(`Step 1 is done on ${ODD}.`);
    expect(run(['2', ODD])).toMatch(/# edit .*STOP: this step needs the work above.*exit 1$/s);
    expect(readdirSync(cwd)).not.toContain('moved');
    expect(run(['2', ODD, 'by_hand=done'])).toMatch(/work in \.: no,.*is done.*Save a backup\.\nexit 0$/s);
    expect(run(['2', ODD, 'by_hand=done', 'dir=other'])).toContain('is 1, not 2');
    expect(readdirSync(cwd)).not.toContain('hit');
  });

  test("takes no alias, function, option or variable from the operator's shell", () => {
    const {cwd, run} = machine();
    writeFileSync(join(cwd, 'profile'), 'shopt -s expand_aliases; alias mv=false; IFS=1\n');
    const env = {
      ...{BASH_ENV: './profile', SHELLOPTS: 'errexit:noclobber:nounset', BASHOPTS: 'failglob'},
      ...{'BASH_FUNC_mv%%': '() { false; }', downtime: 'yes', stray: '1', by_hand: 'done'},
      ...{ETCDCTL_WRITE_OUT: 'json', KUBECONFIG: 'kept'},
    };
    run(['1', 'm1', 'dir=.'], env);
    expect(run(['2', 'm1'], env)).toContain('needs the work above');
    for (const more of [{}, {POSIXLY_CORRECT: '1'}])
      expect(run(['2', 'm1', 'by_hand=done'], {...env, ...more})).toMatch(/work in \.: no,,,,kept\n.*exit 0$/s);
  });

  test('needs the password at each step, and stores it nowhere', () => {
    const {cwd, run} = machine({hasPassword: true});
    run(['1', 'm1', 'dir=.'], {ETCDCTL_USER: 'root:secret'});
    expect(run(['2', 'm1', 'by_hand=done'])).toContain('STOP: the steps need the password of root');
    expect(run(['2', 'm1', 'by_hand=done'], {ETCDCTL_PASSWORD: 'secret'})).toContain(',root:secret,');
    const files = readdirSync(cwd, {recursive: true, withFileTypes: true}).filter((one) => one.isFile());
    expect(files.map((one) => readFileSync(join(one.parentPath, one.name))).join()).not.toContain('secret');
  });

  test('a step changes nothing outside the state that it starts from, and is done only in the one that it leaves', () => {
    const states = {from: [['has_tools', './before']], leaves: [['has_tools', './after']]};
    const {cwd, run} = machine({commands: ['touch hit'], ...states});
    const make = (name) => writeFileSync(join(cwd, name), '', {mode: 0o755});
    run(['1', 'm1', 'dir=.']);
    expect(run(['2', 'm1', 'by_hand=done'])).toMatch(/^Step 2: Work.\nSTOP: .\/before is not.*exit 1$/s);
    expect(readdirSync(cwd)).not.toContain('hit');
    make('before');
    expect(run(['2', 'm1', 'by_hand=done'])).toMatch(/STOP: .\/after is not.*step 2 has not ended.*exit 1$/s);
    make('after');
    expect(run(['2', 'm1', 'by_hand=done'])).toMatch(/Step 2 is done.*exit 0$/s);
  });

  test('shows the functions that a step calls', () => {
    const shown = machine({commands: ['private_folder new', 'can_move_leader']}).run(['show', '2', 'm1']);
    expect(shown).toMatch(/^ {2}\| private_folder\(\) .*mkdir.*\n {2}\| can_move_leader\(\) \{\n.*etcdctl version/ms);
  });

  test('refuses a second step on the machine while one runs', () => {
    const {run} = machine({commands: ['bash "$0" 1 m1']});
    run(['1', 'm1', 'dir=.']);
    expect(run(['2', 'm1', 'by_hand=done'])).toContain('STOP: another step runs on m1');
    expect(run(['1', 'm1'])).toMatch(/exit 0$/);
  });

  test('without a cluster, next leads from machine to machine, from wherever it begins', () => {
    const {cwd, run} = machine({due: {scope: 'offline'}, commands: ['echo "works on $name"']});
    const next = (...words) => run(['next', ...words, 'dir=.', 'by_hand=done']);
    expect(next('m2')).toMatch(
      /Step 1 is done on m2.\nNext, on the machine of m1: bash steps.sh next m1 reached=1\n.*exit 3$/s,
    );
    expect(
      readFileSync(
        join(
          cwd,
          readdirSync(cwd).find((name) => name.endsWith('-m2')),
          'next',
        ),
        'utf8',
      ),
    ).toBe('m1\nreached=1\n');
    expect(next('m1', 'reached=1')).toContain('next m2 reached=1\n');
    expect(next('m2', 'reached=1')).toContain(`Next, on the machine of ${ODD}:`);
    // Work by hand is confirmed only after it was shown.
    expect(next(ODD, 'reached=1')).toContain('STOP: this step needs the work above');
    expect(next(ODD)).toMatch(/works on it's.*next m1 reached=2\n/s);
    expect(next('m2', 'reached=2')).toContain('Next, on the machine of it');
    next('m1', 'reached=2');
    expect(next('m1')).toMatch(/works on m1.*All steps are done, on all machines.\nexit 0$/s);
    expect(next('m1', 'reached=7')).toMatch(/STOP: reached=7 is not what next has printed.*exit 1$/s);
  });

  test.each([
    ['echo "cp: unrecognized option: version" >&2; exit 1', 'cp'],
    ['echo "This is not GNU sed version 4.0"', 'sed'],
    ['echo "BusyBox v1.35.0 multi-call binary."', 'sync'],
  ])('notices a tool that answers %j', (answer, tool) => {
    const {cwd, run} = machine({commands: ['PATH=$PWD:$PATH has_gnu_tools']});
    run(['1', 'm1', 'dir=.']);
    expect(run(['2', 'm1', 'by_hand=done'])).toMatch(/exit 0$/);
    writeFileSync(join(cwd, tool), `#!/bin/sh\n${answer}\n`, {mode: 0o755});
    expect(run(['2', 'm1', 'by_hand=done'])).toContain(`STOP: ${tool} does not run, or is that of BusyBox`);
  });

  test('knows the releases of etcdctl that cannot move the leader', () => {
    const {cwd, run} = machine({commands: ['PATH=$PWD:$PATH can_move_leader']});
    writeFileSync(join(cwd, 'etcdctl'), '#!/bin/sh\necho "etcdctl version: $RELEASE"; echo API version\n', {
      mode: 0o755,
    });
    run(['1', 'm1', 'dir=.']);
    const stops = (release) => run(['2', 'm1', 'by_hand=done'], {RELEASE: release}).includes('cannot move the leader');
    const releases = ['3.3.25', '3.4.3', '3.4.20', '3.4.21', '3.5.4', '3.5.5', '3.5.16'];
    expect(releases.filter(stops)).toEqual(['3.4.3', '3.4.20', '3.5.4']);
  });
});
