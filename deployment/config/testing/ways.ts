// deployment/config/testing/ways.ts: every way in which a form can give etcd a setting.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the variables are those of a shell

type Files = Readonly<Record<string, string>>;
type Way = (name: string, value: string) => Files;

export const IMAGE = 'example.com/etcd:v3.6.14';

const indented = (text: string, depth: number): string => text.replace(/^(?=.)/gm, ' '.repeat(depth));

export const unit = (lines: string): string => `[Service]\n${lines}\n`;
export const compose = (lines: string): string => `services:\n  store:\n    image: ${IMAGE}\n${indented(lines, 4)}\n`;
export const statefulSet = (lines: string, volume = ''): string => `kind: Service
---
kind: StatefulSet
metadata: {name: store}
spec:
  template:
    spec:
      volumes: [${volume}]
      containers:
      - image: ${IMAGE}
${indented(lines, 8)}
`;
const configMap = (key: string, text: string): string =>
  `kind: ConfigMap\nmetadata: {name: map}\ndata:\n  ${key}: ${text.includes('\n') ? `|\n${indented(text, 4)}` : JSON.stringify(text)}\n`;
const withMap = (lines: string): string =>
  statefulSet(`${lines}\nvolumeMounts: [{name: v, mountPath: /map}]`, '{name: v, configMap: {name: map}}');

function waysOf(
  write: (name: string, value: string) => string,
  ways: Readonly<Record<string, (text: string) => Files>>,
): Record<string, Way> {
  const entries = Object.entries(ways).map(([title, way]) => [
    title,
    (name: string, value: string) => way(write(name, value)),
  ]);
  return Object.fromEntries(entries);
}

export const AS_FLAG = waysOf((name, value) => `--${name}=${value}`, {
  'a command line': (flag) => ({file: `etcd --name=a ${flag}`}),
  'a variable of a script': (flag) => ({
    file: `#!/bin/sh\nARGS="--name=a"\nif true; then ARGS="$ARGS ${flag}"; fi\nexec etcd $ARGS`,
  }),
  'the arguments that a script sets': (flag) => ({file: `#!/bin/sh\nset -- ${flag}\nexec etcd "$@"`}),
  'one branch of a script': (flag) => ({
    file: `#!/bin/sh\nif [ -e a ]; then\n  exec etcd ${flag}\nfi\nexec etcd --max-snapshots=2`,
  }),
  'OPTIONS in an environment file alone': (flag) => ({file: `ETCD_NAME=a\nOPTIONS="${flag}"`}),
  ExecStart: (flag) => ({'etcd.service': unit(`ExecStart=/usr/bin/etcd ${flag}`)}),
  'OPTIONS in the file of a unit': (flag) => ({
    'etcd.service': unit('EnvironmentFile=/etc/default/etcd\nExecStart=/usr/bin/etcd $OPTIONS'),
    etcd: `OPTIONS="--name=a \\\n ${flag}"`,
  }),
  'a variable in a drop-in': (flag) => ({
    'etcd.service.d/override.conf': unit(`Environment="ETCD_OPTS=${flag}"`),
    'etcd.service': unit('ExecStart=/usr/bin/etcd $ETCD_OPTS'),
  }),
  'ExecStart in a drop-in': (flag) => ({
    'override.conf': unit(`ExecStart=\nExecStart=/usr/bin/etcd ${flag}`),
    'etcd.service': unit('ExecStart=/usr/bin/etcd --name=a'),
  }),
  'a wrapper script': (flag) => ({
    'etcd.service': unit('ExecStart=/opt/start-etcd.sh --name=a'),
    'start-etcd.sh': `#!/bin/sh\nexec etcd ${flag} "$@"`,
  }),
  'the arguments of a wrapper script': (flag) => ({
    'etcd.service': unit(`ExecStart=/opt/start.sh ${flag}`),
    'start.sh': `#!/bin/sh\nexec docker run --rm ${IMAGE} etcd "$@"`,
  }),
  "Flatcar's wrapper": (flag) => ({'etcd-member.service': unit(`ExecStart=/usr/lib/coreos/etcd-wrapper ${flag}`)}),
  'docker run with a program': (flag) => ({
    file: `docker run -d -p 2379:2379 --name etcd ${IMAGE} /usr/local/bin/etcd ${flag}`,
  }),
  'podman run with an entrypoint': (flag) => ({file: `sudo podman run --entrypoint=etcd ${IMAGE} ${flag}`}),
  'Exec of a podman unit': (flag) => ({'etcd.container': `[Container]\nImage=${IMAGE}\nExec=etcd ${flag}`}),
  'a command of Compose': (flag) => ({file: compose(`command: >\n  etcd --name=a\n  ${flag}`)}),
  'a list of Compose': (flag) => ({file: compose(`entrypoint: [etcd]\ncommand:\n- --name=a\n- ${flag}`)}),
  'the .env of Compose': (flag) => ({file: compose('command: etcd $EXTRA'), '.env': `EXTRA="--name=a ${flag}"`}),
  'a variable for the entrypoint of an image': (flag) => ({file: compose(`environment:\n  ETCD_EXTRA_FLAGS: ${flag}`)}),
  'args of a StatefulSet': (flag) => ({file: statefulSet(`args:\n- ${flag}`)}),
  'a variable in the script of a StatefulSet': (flag) => ({
    file: statefulSet(`command: [sh, -c, exec etcd $EXTRA]\nenv: [{name: EXTRA, value: --name=a ${flag}}]`),
  }),
  'a script in a ConfigMap': (flag) => ({
    file: `${configMap('run.sh', `echo starting\nexec etcd ${flag}\n`)}---\n${withMap('command: [/map/run.sh]')}`,
  }),
});

const nameOf = (assignment: string): string => assignment.split('=')[0] ?? '';
const textOf = (assignment: string): string => assignment.split('=')[1] ?? '';

export const AS_VARIABLE = waysOf((name, value) => `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${value}`, {
  'an environment file': (one) => ({file: one}),
  'an export of a script': (one) => ({file: `#!/bin/sh\nexport ${one}\netcd`}),
  'env before etcd': (one) => ({file: `#!/bin/sh\nexec env ${one} etcd`}),
  'a file that a script reads': (one) => ({file: '#!/bin/sh\n. /etc/etcd.env\netcd', 'etcd.env': one}),
  Environment: (one) => ({'etcd.service': unit(`Environment=${one}\nExecStart=etcd`)}),
  'the second file of a unit, after an optional one': (one) => ({
    'etcd.service': `# /lib/etcd.service\n${unit('EnvironmentFile=-/etc/etcd.conf\nEnvironmentFile=/etc/other\nExecStart=etcd')}`,
    other: one,
    'etcd.conf': '',
  }),
  'docker run -e': (one) => ({file: `docker run -e ${one} ${IMAGE}`}),
  'docker run --env=': (one) => ({file: `docker run --env=${one} ${IMAGE} etcd`}),
  'docker run -e with a name': (one) => ({
    'etcd.service': unit(`Environment=${one}\nExecStart=docker run -e ${nameOf(one)} ${IMAGE}`),
  }),
  'docker run --env-file': (one) => ({
    'etcd.service': unit(`ExecStart=docker run --env-file /etc/etcd.env ${IMAGE}`),
    'etcd.env': one,
  }),
  'a list of variables in Compose': (one) => ({file: compose(`environment:\n- ${one}`)}),
  'an object of variables in Compose': (one) => ({file: compose(`environment:\n  ${nameOf(one)}: "${textOf(one)}"`)}),
  'variables that Compose merges': (one) => ({
    file: `x-all: &all\n  ${nameOf(one)}: "${textOf(one)}"\n${compose('environment:\n  <<: *all\n  A: b')}`,
  }),
  env_file: (one) => ({file: compose('env_file: etcd.env'), 'etcd.env': one}),
  'env of a StatefulSet': (one) => ({file: statefulSet(`env:\n- name: ${nameOf(one)}\n  value: "${textOf(one)}"`)}),
  envFrom: (one) => ({
    file: statefulSet('envFrom: [{configMapRef: {name: map}}]'),
    map: configMap(nameOf(one), textOf(one)),
  }),
  valueFrom: (one) => ({
    file: `${statefulSet(`env: [{name: ${nameOf(one)}, valueFrom: {configMapKeyRef: {name: map, key: a}}}]`)}---\n${configMap('a', textOf(one))}`,
  }),
  'a Secret': (one) => ({
    file: `${statefulSet('envFrom: [{secretRef: {name: s}}]')}---\nkind: Secret\nmetadata: {name: s}\ndata: {${nameOf(one)}: ${btoa(textOf(one))}}`,
  }),
});

export const AS_KEY = waysOf((name, value) => `${name}: ${value}`, {
  'a configuration file': (key) => ({file: key}),
  'a file that Compose mounts': (key) => ({
    file: compose('command: etcd --config-file=/conf/etcd.yml\nvolumes: ["./own.yml:/conf/etcd.yml:ro"]'),
    'own.yml': key,
  }),
  'a file in a ConfigMap': (key) => ({
    file: `${configMap('etcd.yml', `${key}\n`)}---\n${withMap('args: [--config-file=/map/etcd.yml]')}`,
  }),
  'etcd-arg': (key) => ({file: `data-dir: /srv\netcd-arg:\n- ${key.replace(': ', '=')}`}),
  'etcd-arg in config.yaml.d': (key) => ({
    'config.yaml': 'tls-san: [a]\netcd-arg: max-snapshots=2',
    'config.yaml.d/more.yaml': `etcd-arg+: ["--${key.replace(': ', '=')}"]`,
  }),
});

/** Ways whose settings the files do not show, each with a part of what the answer says. */
export const HIDDEN_WAYS: Readonly<Record<string, readonly [Files, string]>> = {
  'a variable that nothing sets': [{file: unit('ExecStart=etcd $ETCD_OPTS')}, '$ETCD_OPTS'],
  'an optional file': [{file: unit('EnvironmentFile=-/etc/default/etcd\nExecStart=etcd')}, '/etc/default/etcd'],
  'a drop-in without its unit': [{file: unit('Environment=ETCD_NAME=a')}, 'no ExecStart'],
  'a variable from systemd itself': [{file: unit('PassEnvironment=ETCD_MAX_WALS\nExecStart=etcd')}, 'ETCD_MAX_WALS'],
  'a wrapper that is not here': [{file: unit('ExecStart=/opt/etcd-start')}, 'etcd-start'],
  'the output of a command': [{file: 'etcd $(cat flags)'}, 'output of a command'],
  'an array': [{file: '#!/bin/bash\nargs=(--name=a --enable-v2)\netcd "${args[@]}"'}, '$args'],
  'a value that a branch replaces': [{file: '#!/bin/sh\nA=--enable-v2\n[ -e b ] && A=\netcd $A'}, '$A'],
  'a file that a script reads': [{file: '#!/bin/sh\n. /etc/more\netcd'}, '/etc/more'],
  'a flag that a variable turns on': [{file: '#!/bin/sh\nA=${V2:+--enable-v2}\netcd $A'}, 'V2'],
  'flags in a variable with an empty default': [{file: '#!/bin/sh\netcd --name=a ${MORE:-}'}, 'MORE'],
  'exports from a file': [{file: '#!/bin/sh\nexport $(cat vars)\netcd'}, 'this command'],
  'a default of a script': [{file: '#!/bin/sh\n: ${ETCD_MAX_WALS:=3}\netcd'}, 'this command'],
  'flags within a value': [{file: '#!/bin/sh\nA="a --enable-v2"\netcd --name=$A'}, 'contains other flags'],
  'options of docker in a variable': [{file: `docker run $DOCKER_OPTS ${IMAGE}`}, 'options of the container'],
  'another runtime': [{file: 'rkt run --set-env=ETCD_MAX_WALS=3 image --exec /usr/bin/etcd'}, 'this option'],
  "a variable of the user's shell": [{file: compose('environment: [ETCD_MAX_WALS]')}, 'ETCD_MAX_WALS'],
  'an override of Compose': [{'compose.yml': compose(''), 'compose.override.yml': compose('')}, 'compose.override.yml'],
  'a file for the entrypoint of an image': [
    {file: compose('volumes: ["./a:/opt/etcd/conf/etcd.yaml"]')},
    'conf/etcd.yaml',
  ],
  'a ConfigMap that is not here': [{file: statefulSet('envFrom: [{configMapRef: {name: map}}]')}, 'ConfigMap map'],
  'a value from a ConfigMap that is not here': [
    {file: statefulSet('env: [{name: ETCD_QUOTA_BACKEND_BYTES, valueFrom: {configMapKeyRef: {name: a, key: b}}}]')},
    'ETCD_QUOTA_BACKEND_BYTES',
  ],
  'a script in the image': [{file: statefulSet('command: [/scripts/run.sh]')}, 'run.sh'],
};
