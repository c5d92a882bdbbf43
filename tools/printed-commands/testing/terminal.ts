// tools/printed-commands/testing/terminal.ts: a user's shell in one folder, in which a printed command is pasted.
import {spawnSync} from 'node:child_process';
import {writeFileSync} from 'node:fs';
import {delimiter, join} from 'node:path';
import {expect} from 'vitest';
import {newFolder, OUTSIDE_CI} from '../../../cli/testing/campaigns.ts';
import {COMPACTED_DELETION} from '../../../cli/testing/compacted-deletion.ts';
import {ROOT} from '../../source-files.ts';
import type {Executed} from '../treatments.ts';

/** It ends with its line, before a remark, or with its string in a sentence, a page or JSON. */
const COMMAND = /([^\s"`>(]*\betcdsim) (.*?)(?= {3}|[`"<)]|\\n|$)/gm;

export class Terminal {
  readonly folder: string = newFolder();
  private readonly env: NodeJS.ProcessEnv;
  private readonly reports = new Map<string | Executed, string>();

  constructor(variables: NodeJS.ProcessEnv = {}) {
    const PATH = [join(ROOT, 'bin'), process.env['PATH']].join(delimiter);
    this.env = {...process.env, ...OUTSIDE_CI, ...variables, PATH};
    writeFileSync(join(this.folder, 'plan.json'), JSON.stringify(COMPACTED_DELETION));
  }

  run(line: string): {readonly status: number | null; readonly output: string} {
    const options = {cwd: this.folder, env: this.env, encoding: 'utf8', maxBuffer: 2 ** 28} as const;
    const {status, stdout} = spawnSync('sh', ['-c', `exec 2>&1\n${line}`], options);
    return {status, output: stdout};
  }

  /** Each runs only once. A printed command must work as its treatment says. */
  outputOf(report: string | Executed): string {
    return this.reports.getOrInsertComputed(report, () =>
      typeof report === 'string' ? this.run(report).output : this.paste(report),
    );
  }

  private paste({report, like, complete = (command) => command, exitCode, prints}: Executed): string {
    const printed = [...this.outputOf(report).matchAll(COMMAND)];
    const [command] = printed.find(([, , words = '']) => like.test(words)) ?? [];
    if (command === undefined) expect.fail(`no command is like ${like}:\n${printed.map(([all]) => all).join('\n')}`);
    const result = this.run(complete(command));
    expect(result, command).toEqual({status: exitCode, output: expect.stringMatching(prints)});
    return result.output;
  }

  expectToWork(treatment: Executed): void {
    this.outputOf(treatment);
  }
}
