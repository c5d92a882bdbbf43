// history/findings/rules/tools.ts: the rules for etcdctl and etcdutl, and for what their use leaves in a log.
import {SECOND_US} from '../../../base/time-units.ts';
import {type Names, type Numbers, type Rule, rule, withDetail, withTitle} from '../rule.ts';

/** `tool`: the program and its subcommand. `line`: with its arguments. */
type Command = Names<'tool' | 'line'>;

const ofTool = <Facts extends Command>(title: string, say: (facts: Facts) => string): Rule<Facts> =>
  withTitle(
    withDetail(
      rule('tools', (facts: Facts) => `\`${facts.line}\` ${say(facts)}`),
      ({tool}) => tool,
    ),
    ({detail}) => [title, detail],
  );

const SECRET_SHOWN = withTitle(
  withDetail(
    rule(
      'tools',
      ({secret, place, line}: Names<'secret' | 'place' | 'line'>) => `${secret} appeared in ${place}: ${line}`,
    ),
    ({secret, place}) => `${secret} in ${place}`,
  ),
  ({detail}) => ['A secret is logged', detail],
);

export const TOOL_RULES = {
  'tool-crashed': withTitle(
    withDetail(
      rule(
        'tools',
        ({line, error}: Command & Names<'error'> & {readonly site: string | undefined}) =>
          `\`${line}\` crashed: ${error}`,
      ),
      ({tool, site}) => site ?? tool,
    ),
    ({detail}) => ['A tool crashes', detail],
  ),
  'tool-hangs': ofTool('A tool hangs', (_: Command) => 'did not end, although the cluster was healthy'),
  // The subcommands of one group share their code.
  'tool-ignores-timeout': withDetail(
    ofTool(
      'A tool ignores --command-timeout',
      ({us}: Command & Numbers<'us'>) => `still waited after ${us / SECOND_US} s for members whose disks stood still`,
    ),
    ({tool}) => tool.split(' ', 2).join(' '),
  ),
  // The help does not say that more arguments are rejected, and most subcommands take them. So they are one warning.
  'tool-ignores-argument': withTitle(
    {
      ...rule(
        'tools',
        ({line, usage}: Command & Names<'usage'>) =>
          `\`${line}\` succeeded, although it has more arguments than \`${usage}\``,
      ),
      independent: 'warning',
    },
    () => ['etcdctl ignores an argument', undefined],
  ),
  'tool-answer-wrong': ofTool(
    'A tool does not do what its help says',
    ({got, expected}: Command & Names<'got' | 'expected'>) => `gave ${got || 'nothing'}, but ${expected} was expected`,
  ),
  'tool-changed-input': ofTool(
    'A tool changes the file that it reads',
    ({path}: Command & Names<'path'>) => `has changed ${path}`,
  ),
  'tool-left-half': ofTool(
    'A tool leaves its work half done',
    ({accident, left}: Command & Names<'accident' | 'left'>) => `met ${accident}, and left ${left}`,
  ),
  'tool-success-not-durable': ofTool(
    'A tool reports success before its result is durable',
    ({path}: Command & Names<'path'>) => `succeeded, but a power cut at that moment could have lost ${path}`,
  ),
  'secret-in-log': SECRET_SHOWN,
  // Only the user who has given the secret reads this.
  'secret-in-output': SECRET_SHOWN,
};
