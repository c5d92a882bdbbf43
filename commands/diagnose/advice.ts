// commands/diagnose/advice.ts: advice that depends on the release, from the tables that `upgrade` uses too.
import {listed} from '../../reports/format.ts';
import {prefixesOf} from '../../server-core/gateway/routes.ts';
import {formsIn} from '../../server-core/release/flag-forms.ts';
import {flagNamed, hasFlagNamed} from '../../server-core/release/flags.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import {modelOf, newestOf, PLAYABLE_MINORS} from '../../server-core/release/released.ts';
import type {Advice, Occurrence} from './trouble.ts';

const gatewayPathsOf = (release: string): string[] =>
  prefixesOf(switchesOf(HTTP_CHANGES, modelOf(release))).map((prefix) => prefix.slice(0, -1));

/** As in `3.0 to 3.3`. */
function minorsWith(test: (release: string) => boolean): string {
  const minors = PLAYABLE_MINORS.filter((minor) => test(newestOf(minor)));
  return minors.length > 2 ? `${minors[0]} to ${minors.at(-1)}` : listed(minors);
}

/** For the beginning of a sentence. Without those words, a release that no log shows would read as the user's. */
const subjectOf = (release: string, logged: string | undefined): string =>
  release === logged ? release : `The newest release that etcdsim knows, ${release},`;

export function adviceOnApi({text, release}: Occurrence): Advice {
  const [path] = /\/v(?:2|3alpha|3beta|3)(?![\w@.])/.exec(text) ?? [];
  const assumed = release ?? newestOf();
  if (path === '/v2' && release !== undefined) {
    const meanwhile = hasFlagNamed(release, 'enable-v2')
      ? `Until then, ${release} serves /v2 with --enable-v2=true.`
      : `No flag turns /v2 on in ${release}.`;
    return {
      remedy: `Move the client to v3, in Patroni with \`etcd3:\` in place of \`etcd:\`; keys are not shared between the two. ${meanwhile}`,
    };
  }
  if (path === undefined || path === '/v2' || gatewayPathsOf(assumed).includes(path)) return {};
  return {
    check: `Only etcd ${minorsWith((one) => gatewayPathsOf(one).includes(path))} have the gateway under ${path}. ${subjectOf(assumed, release)} has it under ${listed(gatewayPathsOf(assumed))}.`,
    remedy: `Let the client use ${gatewayPathsOf(assumed)[0]}, or update it; no setting of etcd adds ${path}. Patroni chooses the path by the cluster version, so check /version on each member, and then restart Patroni.`,
  };
}

/** etcd exits before it logs its release, so a release of the log is one that still had the flag. */
export function adviceOnFlag({text, release}: Occurrence): Advice {
  const [, name = ''] = /not defined: -+([\w-]+)/.exec(text) ?? [];
  const minors = flagNamed(name) === undefined ? '' : minorsWith((one) => hasFlagNamed(one, name));
  if (minors === '') return {};
  const known = `--${name} is in the newest patches of ${minors}.`;
  const rejecting = [release ?? [], newestOf()].flat().find((one) => !hasFlagNamed(one, name));
  if (rejecting === undefined) return {check: `${known} Compare that with \`etcd --version\`.`};
  const value = flagNamed(name)?.kind === 'bool' ? 'true' : 'VALUE';
  const successors = formsIn(rejecting, {name, text: value}).map((form) => `--${form.name}=${form.text}`);
  const instead = successors.length === 0 ? 'nothing' : listed(successors);
  return {check: `${known} ${subjectOf(rejecting, release)} has ${instead} in its place.`};
}
