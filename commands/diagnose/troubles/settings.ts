// commands/diagnose/troubles/settings.ts: mistakes in the flags of one member.

import {adviceOnFlag} from '../advice.ts';
import type {Mistake, Provocation, Troubles} from '../trouble.ts';

const restartedWith = (mistake: Mistake): Provocation => ({run: ({restart, first}) => restart(first, mistake)});

/** etcd looks at the flags of the first start only while it has no data. */
const createdWith = (mistake: Mistake): Provocation => ({
  run: async ({restart, first}) => {
    await first.kill();
    await first.wipe();
    await restart(first, mistake);
  },
});

/** In the list of arguments that etcd logs from 3.5 on. A value can be an argument of its own. */
const FLAG_BEFORE_FILE = /"-[^"]*",(?:"[^"]*",)?"--?config-file/;
const FLAG_AFTER_FILE = /"--?config-file(?:=|",")[^"]*","-/;

export const SETTING_TROUBLES = {
  'unknown-flag': {
    title: 'The command line has a flag that this release does not know',
    check: 'The message names the flag. After an upgrade, it is usually one that was removed or renamed.',
    remedy:
      'Omit the flag, or use its successor. `etcdsim upgrade --config FILE --to X.Y` lists what a release rejects, with the replacements.',
    advise: adviceOnFlag,
    provocations: [restartedWith({flags: {'no-such-flag': '1'}})],
  },
  'stray-argument': {
    title: 'The command line has a word that is no flag, or a value that does not fit its flag',
    check:
      'Look for a space after `=`, a value after a boolean flag, an empty variable, or a line break without a backslash.',
    remedy: 'Write each flag as one word, `--name=value`.',
    provocations: [
      restartedWith({flags: {'snapshot-count': 'many'}}),
      restartedWith({flags: {'listen-peer-urls': 'm1:2380'}}),
      restartedWith({flags: {'listen-peer-urls': 'http://0.0.0.0'}}),
      restartedWith({word: 'true'}),
    ],
  },
  'flag-and-variable': {
    title: 'A setting is given both as a flag and as an ETCD_ variable',
    check: 'The message names the variable. 3.3 only warns, so this often appears after an upgrade to 3.4.',
    remedy: 'Keep one of the two. In a systemd unit, remove the flags that repeat the environment file.',
    provocations: [{...restartedWith({variables: {ETCD_NAME: 'm1'}}), since: '3.4.0'}],
  },
  'address-in-use': {
    title: 'Another process has the port, or two listeners have the same one',
    check:
      '`ss -ltnp` names the process. It is often a second etcd, or a listener on 0.0.0.0 next to one on 127.0.0.1.',
    remedy: 'Stop that process, or give each listener an address of its own.',
    // kubernetes/kubeadm#76.
    reported: {other: ['port 2379 is in use']},
    provocations: [restartedWith({flags: {'listen-client-urls': 'http://0.0.0.0:2380'}})],
  },
  'listen-address': {
    title: 'A listen URL has no address of this machine',
    check:
      'Compare --listen-peer-urls and --listen-client-urls with `ip address`. They take no host name except localhost.',
    remedy:
      'If the address of the machine has changed, give it the old one back, or change it in all URLs and certificates. Listen on an address of the machine or on 0.0.0.0; names and outside addresses belong in the advertised URLs.',
    // A connection that finds no local port gets the same error.
    reported: {except: ['dial tcp']},
    provocations: ['m1', '192.0.2.1'].map((host) =>
      restartedWith({flags: {'listen-peer-urls': `http://${host}:2380`}}),
    ),
  },
  'no-advertised-url': {
    title: '--listen-client-urls is given without --advertise-client-urls',
    check: 'etcd exits before it opens a port.',
    remedy: 'Add --advertise-client-urls with the URL that clients use.',
    provocations: [restartedWith({flags: {'advertise-client-urls': undefined}})],
  },
  'initial-cluster': {
    title: '--initial-cluster does not contain this member, with its name and its advertised peer URL',
    check: 'Compare its entry with --name and --initial-advertise-peer-urls, including the scheme and the port.',
    remedy: 'Make the three agree. All members need the same --initial-cluster.',
    // etcd: config/config.go.
    reported: {decisive: ['but missing from --initial-cluster', 'to match --initial-cluster', 'has duplicate url']},
    provocations: [
      createdWith({flags: {name: 'other'}}),
      createdWith({flags: {'initial-advertise-peer-urls': 'http://127.0.0.1:2390'}}),
      createdWith({flags: {'initial-cluster': undefined}}),
    ],
  },
  'data-directory': {
    title: 'etcd cannot use its data directory',
    check: 'The end of the message gives the reason. Compare the owner of the directory with the user of the process.',
    remedy:
      'For "permission denied", give the directory to the user of etcd with `chown -R` and the mode 700; in a pod, check runAsUser, fsGroup and SELinux, and in Bitnami\'s chart volumePermissions.enabled. For "read-only file system", look at the mount and at `dmesg`. The data needs no repair.',
    // apache/apisix-helm-chart#23, bitnami/bitnami-docker-etcd#10.
    reported: {
      decisive: [
        ['permission denied', '/member', 'mkdir', 'data dir', '/etcd/data', '.touch'],
        'read-only file system',
      ],
      except: ['without desired file permission'],
    },
    provocations: [
      restartedWith({flags: {'data-dir': '/etcdsim/file/data'}}),
      ...(['open', 'mkdir'] as const).map(
        (call): Provocation => ({
          run: async ({cluster, first, restart}) => {
            await first.kill();
            await first.wipe();
            await cluster.fault({kind: 'disk-error', on: first, file: 'directory', call});
            await restart(first);
          },
        }),
      ),
      ...(['db', 'wal'] as const).map(
        (file): Provocation => ({
          run: async ({cluster, first, restart}) => {
            await first.stop();
            await cluster.fault({kind: 'disk-error', on: first, file, call: 'open'});
            await restart(first);
          },
        }),
      ),
    ],
  },
  'directory-mode': {
    title: 'This release demands the mode 700 for its data directory',
    check: 'The message has both modes. 3.4.10 introduced this, and later patches only warn.',
    remedy:
      'Run `chmod 700` on the directory, or use the newest patch. If a volume resets the mode, point --data-dir to a folder within it, after you have moved the data there.',
    // etcd-io/etcd#12144.
    reported: {decisive: [['without desired file permission', 'cannot access']]},
  },
  'two-bootstraps': {
    title: 'More than one of --initial-cluster, --discovery and --discovery-srv is set',
    check: 'Look at the ETCD_ variables too. With --config-file, old releases count the default of initial-cluster.',
    remedy: 'Keep one of them, and set the others to an empty string.',
    // etcd-io/etcd#7516.
    reported: {decisive: ['multiple discovery or bootstrap flags are set']},
  },
  'used-discovery': {
    title: 'The discovery token was used before',
    check:
      'A token serves for one start of one cluster. A member that has lost its data, or one too many, cannot use it.',
    remedy:
      'For a new cluster, give all members a new token. To join a running one, use `etcdctl member add` and no discovery.',
    // etcd: etcdmain/etcd.go, v2discovery. coreos/bugs#1254.
    reported: {
      decisive: ['has previously registered with discovery service', 'discovery: cluster is full'],
      other: ['but failed to bootstrap the cluster'],
    },
  },
  'config-file': {
    title: 'The file of --config-file is no valid YAML, or a value has the wrong type',
    check: 'The message names the line or the field. etcd takes lists of URLs as one string with commas.',
    remedy: 'Correct the file. Variables in the form NAME=value belong in an environment file.',
    // sigs.k8s.io/yaml, as etcd reports it.
    reported: {
      decisive: ['error converting yaml to json', 'error unmarshaling json'].map(
        (phrase) => [phrase, 'verifying flags', 'verify flags'] as const,
      ),
    },
  },
  'ignored-flags': {
    title: 'etcd ignores flags on its command line, because it also has --config-file',
    check:
      'With --config-file, etcd takes all settings from that file, and ignores other flags and ETCD_ variables. The line "starting an etcd server" shows the values in use.',
    remedy:
      'Move the settings that you need into the file, without their dashes, and restart one member after the other. Keep the data-dir, name and URLs that are in use, or the member starts without its data or its peers.',
    // etcd: etcdmain/config.go, parse. It says that it ignores flags even if there are none, so its arguments decide.
    reported: {
      decisive: [['-config-file', /"--?quota-backend-bytes/]],
      weak: [['-config-file', FLAG_BEFORE_FILE, FLAG_AFTER_FILE]],
    },
    leadsTo: ['quota'],
  },
  'election-timeout': {
    title: '--election-timeout is too long, or too short for --heartbeat-interval',
    check: 'The message has the values, in milliseconds.',
    remedy: 'Use at least five heartbeats, usually ten, and the same values on all members.',
    // etcd: embed/config.go.
    reported: {decisive: ['should be at least as 5 times as', 'is too long, and should be set less than']},
  },
} satisfies Troubles;
