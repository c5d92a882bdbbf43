// cli/options/typed-path.ts: commands turn one form of an upgrade path into the other (release-path.ts), but a message must name the typed one.
import type {PathGiven} from './release-path.ts';

export function withTypedPath(message: string, {path, to}: PathGiven): string {
  if ((path === undefined) === (to === undefined)) return message;
  return path === undefined
    ? message.replace(/^--path\b/, '--from and --to')
    : message.replace(/^--(?:from|via|to)\b/, '--path');
}
