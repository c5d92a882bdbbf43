// cli/options/failure-options.ts: `--fail-on` says what fails, and `--accept` names the exceptions. A value means the same in every
// command, and each command takes the values that it can act on.
import {type Command, InvalidArgumentError} from 'commander';
import {optionWithValues} from './options.ts';
import {collect} from './values.ts';

interface Value {
  /** With `=`, a text follows. */
  readonly form: string;
  readonly meaning: string;
  /** Where the command finds it. */
  readonly field: string;
  readonly isRepeatable?: true;
}

const CAUSES = 'failOn';
const SEVERITY = 'failOnSeverities';

const FAIL_ON = {
  any: {form: 'any', meaning: 'every root cause (default without --baseline)', field: CAUSES},
  new: {
    form: 'new',
    meaning: 'only root causes that were found neither in an earlier campaign nor in the baseline',
    field: CAUSES,
  },
  regression: {
    form: 'regression',
    meaning: 'only root causes that an earlier build in the state lacks, until they are fixed or accepted',
    field: CAUSES,
  },
  security: {
    form: 'security',
    meaning: 'regressions, and old vulnerabilities that are newly found',
    field: SEVERITY,
    isRepeatable: true,
  },
  data: {form: 'data', meaning: 'the same, also for lost or wrong data', field: SEVERITY, isRepeatable: true},
  availability: {
    form: 'availability',
    meaning: 'the same, also for crashes and hangs',
    field: SEVERITY,
    isRepeatable: true,
  },
  minor: {form: 'minor', meaning: 'the same, for every severity', field: SEVERITY, isRepeatable: true},
  undecided: {
    form: 'undecided',
    meaning:
      'new root causes, and also those that may or may not occur in the baseline (by default these give exit code 3)',
    field: CAUSES,
  },
  behaviour: {
    form: 'changed-behaviour',
    meaning: 'any difference from the baseline in the responses or the stored data, to test a refactoring',
    field: 'failOnChangedBehaviour',
  },
  cost: {form: 'cost', meaning: 'a warning that your build uses more resources than the baseline', field: 'failOnCost'},
  warning: {
    form: 'warning',
    meaning: 'any warning about a likely mistake in the requests of your program',
    field: 'failOnWarning',
  },
  difference: {
    form: 'difference=WHAT',
    meaning: 'the named difference between a binary and the model',
    field: 'failOnDifference',
  },
  notice: {
    form: 'notice',
    meaning:
      "etcd's upgrade guide requires a newer patch first, the target has a known bug that your release does not have, or a certificate could not be inspected",
    field: 'failOnNotice',
  },
  newerPatch: {
    form: 'newer-patch',
    meaning: 'etcd has published a patch of the target that this etcdsim does not know (contacts the release server)',
    field: 'failOnNewerPatch',
  },
  race: {
    form: 'race=FUNCTIONS',
    meaning: 'the data race between these functions; other data races are ignored',
    field: 'failOnRace',
  },
  finding: {
    form: 'finding=WHAT',
    meaning: 'the named finding, such as a crash of a proxy; other findings that do not stop a run are ignored',
    field: 'failOnFinding',
  },
} as const satisfies Record<string, Value>;

const FILE = 'FILE';
const NAME = 'NAME';
/** They take any text that no other value takes. */
const isFree = (form: string): boolean => form === FILE || form === NAME;

const ACCEPT = {
  file: {
    form: FILE,
    meaning: 'the root causes listed in this file; `etcdsim known-bugs accept` prints the line for a failure',
    field: 'accept',
  },
  name: {
    form: NAME,
    meaning:
      'a condition or notice, by the name that the output shows for it; CLUSTER:NAME accepts it for one cluster only',
    field: 'acceptedNames',
    isRepeatable: true,
  },
  warning: {
    form: 'warning=RULE',
    meaning: 'warnings of this rule about the requests of your program',
    field: 'acceptedWarnings',
    isRepeatable: true,
  },
  config: {
    form: 'config=KEY',
    meaning: 'a setting in --config that etcdsim does not understand, and that you have checked yourself',
    field: 'acceptedConfig',
    isRepeatable: true,
  },
} as const satisfies Record<string, Value>;

export type FailOnName = keyof typeof FAIL_ON;
export type AcceptName = keyof typeof ACCEPT;

/** The values of `--fail-on` that say which root causes count. */
export const OF_CAUSES: readonly FailOnName[] = ['any', 'new', 'undecided'];

export function addFailOn(command: Command, names: readonly FailOnName[]): Command {
  const values = names.map((name) => FAIL_ON[name]);
  // The text of a difference can have commas.
  const split = (text: string): string[] => text.split(/(?<!=.*),/);
  return addOption(command, {long: '--fail-on', purpose: 'what fails', values, split});
}

export function addAccept(command: Command, names: readonly AcceptName[]): Command {
  const values = names.map((name) => ACCEPT[name]);
  return addOption(command, {long: '--accept', purpose: 'what does not fail', values, split: (text) => [text]});
}

interface ValuesOption {
  readonly long: string;
  readonly purpose: string;
  readonly values: readonly Value[];
  readonly split: (text: string) => readonly string[];
}

function addOption(command: Command, {long, purpose, values, split}: ValuesOption): Command {
  const forms = values.map(({form}) => form);
  const meanings = values.map(({form, meaning}) => `${form}: ${meaning}`).join('. ');
  const words = forms.filter((form) => !isFree(form)).map((form) => form.replace(/=.*/, '='));
  const flags = `${long} <${forms.includes(FILE) ? 'file|what' : 'what'}>`;
  const option = optionWithValues(flags, `${purpose}; may be repeated. ${meanings}`, words).argParser((text) => {
    for (const word of split(text)) store(command, values, word);
    return text;
  });
  // Commander stores the text, which must not replace a field.
  option.attributeName = () => `${option.name()}-text`;
  return command.addOption(option);
}

function store(command: Command, values: readonly Value[], word: string): void {
  const [, name, text] = /^([a-z-]+)=(.+)$/s.exec(word) ?? [];
  const named = values.find(({form}) => (name === undefined ? form === word : form.startsWith(`${name}=`)));
  const value = named ?? values.find(({form}) => form === FILE || (form === NAME && name === undefined));
  if (value === undefined) throw new InvalidArgumentError(`Use ${values.map(({form}) => form).join(', ')}.`);
  const given = isFree(value.form) || [CAUSES, SEVERITY].includes(value.field) ? word : text;
  const stored = value.isRepeatable === true ? collect(given ?? '', command.getOptionValue(value.field)) : given;
  command.setOptionValueWithSource(value.field, stored ?? true, 'cli');
}
