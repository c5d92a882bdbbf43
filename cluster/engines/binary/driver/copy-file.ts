// cluster/engines/binary/driver/copy-file.ts: the file that marks a folder as etcdsim's copy of a build. Such copies often lie in
// a checkout, whose client is not theirs. So a copy has its driver next to it, or this file says why there is none.
import {readText} from '../../../../base/host/files.ts';
import {parseJson} from '../../../../base/parse-json.ts';
import {printable} from '../../../../base/printable.ts';
import type {Build} from '../../../../history/overrides.ts';

export const COPY_FILE = 'etcdsim-copy.json';

type Lack = Pick<Build, 'withoutDriver' | 'isClientBroken'>;

export const copyFileText = ({withoutDriver, isClientBroken}: Lack): string =>
  `${JSON.stringify({withoutDriver, isClientBroken})}\n`;

/** Throws InputError. */
export function readCopyFile(path: string): Lack {
  const {withoutDriver, isClientBroken}: Readonly<Record<string, unknown>> = Object(parseJson(readText(path), path));
  return {
    ...(typeof withoutDriver === 'string' && {withoutDriver: printable(withoutDriver)}),
    ...(isClientBroken === true && {isClientBroken}),
  };
}
