// deployment/on-binaries/written-settings.ts: hands each setting to a binary in the way in which the user does: as
// a flag, a variable or a key of a file. So the binary decides which of them it reads.
import type {Launch} from '../../cluster/setup/deployment.ts';
import {parseDuration} from '../../server-core/server/flag-values.ts';
import {keyOfFlag, SECTIONS, typeOfKey} from '../config/file-keys.ts';
import type {ConfigSetting} from '../config/member-config.ts';
import type {UserFlags} from '../steps/flags.ts';

export type Written = Pick<ConfigSetting, 'source' | 'written' | 'name' | 'value' | 'type'>;

const CONFIG_FILE = '/etcdsim/etcd.yaml';

/** A setting that is already there keeps its source, because etcd rejects a variable whose flag is given, too. */
export function withValues(settings: readonly Written[], values: UserFlags, release: string): Written[] {
  const hasFile = settings.some(({source}) => source === 'key');
  const changed = settings.map((one) => ({...one, value: values[one.name] ?? one.value}));
  const added = Object.entries(values).flatMap(([name, value]): Written[] => {
    const key = hasFile ? keyOfFlag(release, name) : undefined;
    if (key !== undefined) return [{source: 'key', written: key, name, value, type: typeOfKey(release, name)}];
    return settings.some((one) => one.name === name) ? [] : [{source: 'flag', written: `--${name}`, name, value}];
  });
  return [...changed, ...added];
}

function typedValue({type, value}: Written): unknown {
  if (type === 'bool') return /^(?:t|true|1|y|yes|on)$/i.test(value);
  if (type === 'array') return value.split(',').filter(Boolean);
  if (type === 'object') return {};
  if (type !== 'number') return value;
  const duration = parseDuration(value);
  return duration.kind === 'ok' ? duration.ns : Number(value);
}

/** JSON is YAML. Of two equal keys, the last one stays. */
function fileWith(keys: readonly Written[]): Uint8Array {
  const sectionOf = ({written}: Written): string | undefined => SECTIONS.find((one) => written.startsWith(`${one}.`));
  const objectOf = (section?: string): object =>
    Object.fromEntries(
      keys
        .filter((key) => sectionOf(key) === section)
        .map((key) => [key.written.slice(section === undefined ? 0 : section.length + 1), typedValue(key)]),
    );
  const sections = Object.fromEntries(SECTIONS.map((section) => [section, objectOf(section)]));
  return Buffer.from(JSON.stringify({...sections, ...objectOf()}));
}

export function launchWith(settings: readonly Written[]): Launch {
  const from = (wanted: Written['source']): Written[] => settings.filter(({source}) => source === wanted);
  const args = from('flag').map(({name, value}) => `--${name}=${value}`);
  const variables = Object.fromEntries(from('variable').map(({written, value}) => [written, value]));
  if (from('key').length === 0) return {args, variables, files: new Map()};
  return {
    args: [...args, `--config-file=${CONFIG_FILE}`],
    variables,
    files: new Map([[CONFIG_FILE, fileWith(from('key'))]]),
  };
}
