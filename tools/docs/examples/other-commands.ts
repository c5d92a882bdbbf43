// tools/docs/examples/other-commands.ts: what tests each command of the README and the guides that has no output to compare.
// It is executed with the inputs that are given here, or it has a reason why not. examples.test.ts demands an entry for each,
// and parses all of them.
import {EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from '../../../cli/exit-code.ts';
import {fleetOf} from '../../../cli/testing/fleet.ts';
import {shellWord} from '../../../reports/reproduce.ts';
import {newestOf} from '../../../server-core/release/released.ts';
import type {PageCommand} from './page-commands.ts';

export type Treatment =
  | {
      readonly kind: 'executed';
      /** The command of the page, with what it needs before and around it. */
      readonly script: (command: string) => string;
      readonly exitCode: number;
      /** Written like an output in a page. */
      readonly shown: readonly string[];
    }
  | {readonly kind: 'not-executed'; readonly reason: string};

const notExecuted = (reason: string): Treatment => ({kind: 'not-executed', reason});

const executed = (script: (command: string) => string, line: string, exitCode = EXIT_OK): Treatment => ({
  kind: 'executed',
  script,
  exitCode,
  shown: ['…', line, '…'],
});

const after =
  (...setup: readonly string[]) =>
  (command: string): string =>
    [...setup, command].join(' && ');

const LOG_LINE = shellWord(
  '{"level":"fatal","msg":"failed to start","error":"membership: too many learner members in cluster"}',
);
const POD_LOGS = 'kube-system_etcd-0';
const FINDS_THE_BUG = '1. … 19557: …';

/** Three directories of a healthy simulated cluster, a backup, and a unit for each member. */
const MEMBERS = [
  'etcdsim run healthy --seed 1 --members 3 --out healthy >/dev/null',
  `for m in m1 m2 m3; do etcdsim data-dir export healthy/healthy-1/run.json $m/etcd --member $m >/dev/null && tar -C $m -czf $m.tar.gz etcd && printf '[Service]\\nExecStart=/usr/bin/etcd --name %s --data-dir /var/lib/etcd\\n' $m >$m/etcd.service; done`,
  'cp m1/etcd/member/snap/db backup.db',
];

/** As the command of `serve`, which then says that no client has sent a request. */
const whileServed = (command: string): string => `etcdsim serve -- sh -c ${shellWord(`${command} --silent`)}`;

/** `serve --chaos` would draw a seed, and some seeds kill the member that the command asks. */
const withSeed = (command: string): string => command.replace(' -- ', ' --seed 1 -- ');

/** A `go` whose test only asks for the version, and so tests nothing. */
const GO = [
  'mkdir stand-ins',
  `printf '%s\\n' '#!/bin/sh' 'curl --silent "\${ETCDCTL_ENDPOINTS%%,*}/version"' >stand-ins/go`,
  'chmod +x stand-ins/go',
  'export PATH="$PWD/stand-ins:$PATH"',
];

const FLEET = fleetOf({'team-a': {release: '3.5.16', memberCount: 3}, 'team-b': newestOf('3.6')});
const RENDER = `printf %s ${shellWord(FLEET)} >rendered.yaml`;

const OF_PULL_REQUEST = 'it needs a failed campaign on two builds of etcd, which takes minutes';
const OF_CHECKOUT = 'it needs a checkout of etcd, whose build and campaign take minutes';
const OF_GO_TESTS = 'it needs the tests of etcd; cli/stress/stress.long.test.ts tests it on a small package';
const OF_OWN_CLUSTER = 'it needs the manifest and the data of a cluster, and tries upgrades for minutes';

/** By page, and by how the command begins. The first entry that fits applies. */
export const OTHER_COMMANDS: Readonly<Record<string, Readonly<Record<string, Treatment>>>> = {
  'README.md': {
    'make build': notExecuted(OF_CHECKOUT),
    'etcdsim campaign all --binary': notExecuted(OF_CHECKOUT),
    'npm install && npm start': notExecuted('.ci/run does that, with `npm ci`'),
    'npm test': notExecuted('.ci/run does that'),
    'echo allow-git': notExecuted('newcomer does that before it installs'),
    'export PATH': notExecuted('newcomer gives all commands that PATH'),
    'npm install --save-dev git+': notExecuted('its URL is a placeholder; newcomer installs from the URL of the clone'),
  },
  'docs/pull-requests.md': {
    'etcdsim pull-request': notExecuted('it builds etcd twice; cli/pull-request/pull-request.long.test.ts tests it'),
    'git fetch origin': notExecuted("it needs etcd's repository"),
    'etcdsim logs': notExecuted(OF_PULL_REQUEST),
  },
  'docs/campaigns.md': {
    'etcdsim campaign all --build': notExecuted(OF_CHECKOUT),
  },
  'docs/binaries.md': {
    'etcdsim campaign': notExecuted(OF_CHECKOUT),
    'docker pull': notExecuted('it needs Docker and a registry'),
    'etcdsim run swarm --binary etcd-image.tar': notExecuted('it needs the image of the previous command'),
  },
  'docs/clients.md': {
    etcdsim: notExecuted('it needs a build with its driver; cli/campaign/driver.long.test.ts tests both'),
  },
  'docs/data-races.md': {
    CGO_ENABLED: notExecuted('it builds etcd with -race, which takes minutes'),
    'etcdsim campaign': notExecuted('it needs that build; cli/run/data-race.long.test.ts tests a smaller one'),
  },
  'docs/explanations.md': {
    'cp -r bin': notExecuted(OF_CHECKOUT),
    'make build': notExecuted(OF_CHECKOUT),
    'etcdsim replay': notExecuted(
      'it needs two builds of main; cli/records/replay-fix.long.test.ts tests two releases',
    ),
  },
  'docs/debugging.md': {
    'go install': notExecuted('.ci/install-delve does that'),
    'etcdsim debug': notExecuted('it needs a build of etcd with DWARF; cli/records/debug.long.test.ts tests it'),
  },
  'docs/upgrade-gate.md': {
    'etcdsim upgrade --config rendered.yaml --to 3.6 --cluster-history fresh --use plain --was none --out': executed(
      after(RENDER),
      'FAILED  2 clusters: 1 failed, 1 up to date',
      EXIT_VIOLATION,
    ),
    'etcdsim upgrade --config changed.yaml': executed(
      after(`${RENDER}; sed s/v3.5.16/v3.7.5/ rendered.yaml >changed.yaml`),
      'FAILED  2 clusters: 1 failed, 1 on the same release',
      EXIT_VIOLATION,
    ),
    'etcdsim upgrade': executed(after(RENDER), 'PASSED  2 clusters: 1 accepted, 1 up to date'),
  },
  'docs/stress.md': {
    'go test': notExecuted(OF_GO_TESTS),
    'etcdsim stress': notExecuted(OF_GO_TESTS),
  },
  'docs/upgrades.md': {
    'etcdsim upgrade --to 3.6 --config': notExecuted(OF_OWN_CLUSTER),
  },
  'docs/diagnose.md': {
    journalctl: executed(after(`journalctl() { echo ${LOG_LINE}; }`), FINDS_THE_BUG),
    kubectl: executed(after(`kubectl() { echo ${LOG_LINE}; }`), '…3.5.16…'),
    'etcdsim diagnose m1.log': executed(
      (command) =>
        after(
          `echo ${LOG_LINE} >m1.log`,
          'gzip <m1.log >m2.log.gz',
          `mkdir ${POD_LOGS} && cp m1.log ${POD_LOGS}/0.log`,
        )(command.replace('/var/log/pods/', '')),
      FINDS_THE_BUG,
    ),
    'etcdsim diagnose --reproduce': notExecuted('it downloads 3.6, which the local mirror does not have'),
  },
  'docs/outages.md': {
    'tar -C /var/lib': notExecuted('it reads the data of this machine; the next command gets such archives'),
    'etcdsim recover': executed(after(...MEMBERS), 'NOTHING TO REPAIR…'),
  },
  'docs/serve.md': {
    'etcdsim serve': executed(
      (command) => `${after(...GO)(withSeed(command))} 2>&1`,
      '…Nothing was tested…',
      EXIT_UNKNOWN,
    ),
    'etcdsim explain': notExecuted('it needs the failure of a client in real time, which does not repeat'),
    'curl "$ETCDSIM_API/command"': executed(whileServed, '…"result":…', EXIT_UNKNOWN),
    'curl "$ETCDSIM_API/status"': executed(whileServed, '…"members":…', EXIT_UNKNOWN),
  },
  'docs/programs.md': {
    'cp -r node_modules': notExecuted('it only prepares the next command'),
    'CGO_ENABLED=0 go test': notExecuted(
      'it takes long; cli/run/go-program.long.test.ts finds the failure of that test',
    ),
    'etcdsim run clients': notExecuted("it needs the reader's server; cli/run/go-service.long.test.ts runs one"),
  },
};

export const treatmentOf = ({path, command, isOfGuide}: PageCommand): Treatment | undefined =>
  isOfGuide
    ? Object.entries(OTHER_COMMANDS[path] ?? {}).find(([beginning]) => command.startsWith(beginning))?.[1]
    : undefined;
