// deployment/binaries/image-name.ts: the name of an image, and the commands that save it. etcdsim asks no registry
// itself, because the user's tools already have the credentials and mirrors for that.

import {shellWord} from '../../reports/reproduce.ts';
import {HOST} from '../../sim/linux/processors/processors.ts';

const NAME = /^(?:[\w.-]+:\d+\/)?[a-z\d][\w.-]*(?:\/[a-z\d][\w.-]*)*(:\w[\w.-]*)?(@sha\d+:[\da-f]+)?$/;
/** Without a tag, only the host of a registry tells a name from a path. */
const REGISTRY = /^(?:(?:[a-z\d-]+\.)+[a-z]{2,}|localhost|[\w.-]+(?=:))(?::\d+)?\//;

/** What to do with the name of an image. Undefined: the text is more likely a path. */
export function howToSave(text: string): string | undefined {
  const name = text.replace(/^docker:\/\//, '');
  const match = NAME.exec(name);
  if (match === null || (name === text && !match[1] && !match[2] && !REGISTRY.test(name))) return undefined;
  const word = shellWord(name);
  const save = (tool: string): string =>
    `${tool} pull --platform linux/${HOST.ofGo} ${word} && ${tool} save -o etcd-image.tar ${word}`;
  // skopeo refuses a tag together with a digest.
  const source = shellWord(`docker://${match[1] && match[2] ? name.replace(`${match[1]}@`, '@') : name}`);
  return [
    'there is no such file. If this is an image, save it with one of these commands, and give etcd-image.tar instead:',
    save('docker'),
    save('podman'),
    `skopeo copy --override-os linux --override-arch ${HOST.ofGo} ${source} docker-archive:etcd-image.tar`,
  ].join('\n  ');
}
