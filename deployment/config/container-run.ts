// deployment/config/container-run.ts: the command `docker run`, and the same of podman and nerdctl.
import {expandedText} from './expand.ts';
import type {Contents, Surroundings} from './member-config.ts';
import type {Mount} from './mounts.ts';
import {Mounts, mountOf, OF_OTHER_CONTAINER, tmpfsOf} from './mounts.ts';
import {environmentOf} from './read-environment.ts';
import type {Container, Scope} from './starter.ts';
import {inShell} from './starter.ts';
import type {Variable, Word} from './words.ts';
import {assigned} from './words.ts';

/** All other options have a value. */
const WITHOUT_VALUE =
  /^(?:-[ditPq]+|--(?:detach|interactive|tty|rm|rmi|init|privileged|read-only|replace|publish-all|no-healthcheck|no-hosts|oom-kill-disable|sig-proxy|quiet|env-host|http-proxy|disable-content-trust))$/;

export interface ContainerRun {
  readonly container: Container;
  /** Only these reach the container. */
  readonly variables: readonly Variable[];
  readonly around: Surroundings;
  readonly contents: Pick<Contents, 'runner' | 'onHost' | 'isKept' | 'isMounted' | 'workingDir' | 'user'>;
}

interface Option {
  readonly name: string;
  /** Its span is that of the whole option. */
  readonly value: Word;
}

/** Takes the options from the start of the words. */
function takeOptions(rest: Word[], around: Surroundings): Option[] {
  const options: Option[] = [];
  while (/^-|^\$.*(?:OPT|ARG|FLAG)/i.test(rest[0]?.text ?? '')) {
    const word = rest.shift() as Word;
    const [, name, given] = /^(--[\w-]+|-[ditPq]+$|-\w)(?:=?(.+))?$/s.exec(word.text) ?? [];
    if (name === undefined) {
      const what = 'a variable can add options of the container, and the files do not show its value';
      around.unread({...word, what, solution: 'add the file that sets it'});
      continue;
    }
    const next = given === undefined && !WITHOUT_VALUE.test(name) ? rest.shift() : undefined;
    const end = (next ?? word).span?.end;
    const span = word.span && end !== undefined ? ({...word.span, end, shape: 'option'} as const) : undefined;
    options.push({name, value: {...word, text: given ?? next?.text ?? '', span}});
  }
  return options;
}

/** As in `--mount type=bind,source=/srv,target=/data`. */
function longMountOf(text: string): Mount {
  const field = (names: string): string | undefined => new RegExp(`(?:^|,)(?:${names})=([^,]*)`).exec(text)?.[1];
  const type = field('type');
  const host = type === 'bind' ? field('source|src') : undefined;
  return {inside: field('target|destination|dst') ?? '', host, isKept: type !== 'tmpfs'};
}

/** Undefined: it is another command. */
export function containerRunIn(words: readonly Word[], scope: Scope): ContainerRun | undefined {
  const {file, variables: outer, around} = scope;
  const at = words.findIndex(({text}) => /^(?:\S*\/|[-@+!]*)(?:docker|podman|nerdctl)$/.test(text));
  const verb = words.findIndex(({text}, i) => i > at && i <= at + 3 && /^(?:run|create)$/.test(text));
  if (at < 0 || verb < 0 || /^(?:volume|network|compose|pod)$/.test(words[verb - 1]?.text ?? '')) return undefined;
  const rest = words.slice(verb + 1);
  const options = takeOptions(rest, around);
  const [image, ...args] = rest;
  const valuesOf = (...names: readonly string[]): Word[] =>
    options.filter(({name}) => names.includes(name)).map(({value}) => value);
  const passed = (word: Word): Variable[] =>
    word.text.includes('=')
      ? assigned(word, file)
      : // Its name is in two places, so it can only be changed by hand.
        [{...word, name: word.text, text: expandedText(`$${word.text}`, outer, 'shell'), span: undefined}];
  const variables = [
    ...(valuesOf('--env-host').length > 0 ? outer : []),
    ...valuesOf('--env-file').flatMap((word) =>
      environmentOf(around.require('environment', word.text, word), 'docker'),
    ),
    ...valuesOf('-e', '--env').flatMap(passed),
  ];
  const volumes = [
    // Each `run` makes a new volume for a path without a source.
    ...valuesOf('-v', '--volume').map((word) => ({
      word,
      mount: {...mountOf(word.text), isKept: /[:$]/.test(word.text)},
    })),
    ...valuesOf('--tmpfs').map((word) => ({word, mount: tmpfsOf(word.text)})),
    ...valuesOf('--mount').map((word) => ({word, mount: longMountOf(word.text)})),
    ...valuesOf('--volumes-from').map((word) => ({word, mount: OF_OTHER_CONTAINER})),
  ];
  const mounts = new Mounts(volumes.map(({mount}) => mount));
  const engine = /docker|podman|nerdctl/.exec(words[at]?.text ?? '')?.[0] ?? 'docker';
  return {
    container: {
      image,
      entrypoint: valuesOf('--entrypoint').filter(({text}) => text !== ''),
      args,
      mountPaths: volumes.map(({word, mount}) => ({...word, text: mount.inside})),
      sides: valuesOf('--health-cmd').map((word) => ({key: '--health-cmd', role: 'probe', words: inShell(word)})),
    },
    variables,
    around: mounts.within(around),
    contents: {
      runner: {kind: 'container', engine, name: valuesOf('--name').at(-1)?.text},
      workingDir: valuesOf('-w', '--workdir').at(-1)?.text,
      user: valuesOf('-u', '--user').at(-1)?.text,
      ...mounts.contents,
    },
  };
}
