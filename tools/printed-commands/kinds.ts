// tools/printed-commands/kinds.ts: finds each place in the sources that puts a command of etcdsim together for the user.
// Advice that is a fixed text, with words such as DIR for the user's own values, is not among them.
import {makeProgram} from '../../cli/program.ts';
import {isTestCode, type SourceFile} from '../source-files.ts';

const COMMAND = `(?:${makeProgram()
  .commands.map((command) => command.name())
  .join('|')})(?![\\w-])`;
const PROGRAM = String.raw`(?:programName\(\)|(?:\w+\.)?program)`;
const BUILDERS = 'reports/reproduce.ts';

/** The group is the command. */
const BEGINNINGS: readonly RegExp[] = [
  new RegExp(String.raw`\$\{${PROGRAM}\} (${COMMAND})`, 'g'),
  new RegExp(String.raw`\[${PROGRAM}, (?:['\x60](${COMMAND})|\.\.\.process\.argv)`, 'g'),
  new RegExp(String.raw`(?<![\w/-]|\b(?:an|this|the|of) )etcdsim (${COMMAND})(?=(?: [\w-]+)* \$\{)`, 'g'),
];
/** Only for speed. */
const MAY_HAVE_COMMAND = /\$\{|\[\w*program|Line(?:For)?\(/;
const COMMENT = /^\s*(?:\/\/|\/?\*)/;

const optionsIn = (text: string): string[] => text.match(/(?<=[ '`])--[a-z-]*/g) ?? [];

function kindsInFile({path, text}: SourceFile, builders: readonly string[]): string[] {
  // A command that a function or a constant has begun is a new kind if words are added to it.
  const begun = [...builders];
  return text.split('\n').flatMap((line) => {
    if (!MAY_HAVE_COMMAND.test(line) || COMMENT.test(line)) return [];
    const continued = new RegExp(String.raw`\$\{(${begun.join('|')})(?:Of)?(?:\(.*?\))?\} (?=[\w$-])`, 'g');
    const found = [...BEGINNINGS, continued].flatMap((pattern) => [...line.matchAll(pattern)]);
    const [, constant] = /^\s*const (\w+) = /.exec(line) ?? [];
    const isCommand = found.length > 0 || builders.some((name) => line.includes(`${name}(`));
    if (constant !== undefined && isCommand) begun.push(constant);
    return found.map(({1: name = 'the same command', index}) => {
      return [`${path}:`, name, ...optionsIn(line.slice(index))].join(' ');
    });
  });
}

/** Each is a path, the command or what has begun it, and the options on that line: `cli/run/demo-command.ts: upgrade --from --to`. */
export function kindsOfCommands(files: readonly SourceFile[]): string[] {
  const ofBuilders = files.find(({path}) => path === BUILDERS)?.text ?? '';
  const builders = ofBuilders.match(/(?<=^export (?:const|function) )\w+Line(?:For)?\b/gm) ?? [];
  const ofProduct = files.filter(({path}) => !isTestCode(path) && !path.startsWith('tools/'));
  return [...new Set(ofProduct.flatMap((file) => kindsInFile(file, builders)))];
}
