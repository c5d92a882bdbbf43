// An operator presses each Copy button of a page in order, and pastes the block into one interactive bash, next to a real member.

import {execFile, spawn} from 'node:child_process';
import {once} from 'node:events';
import {cpSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {promisify} from 'node:util';
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest';
import {findRealBinaries} from '../base/testing/outside.ts';
import {isFullSweep} from '../base/testing/sample.ts';
import {reservePorts} from '../cluster/engines/real/free-ports.ts';
import {applyDiff, PASSWORD, realPods, STAND_INS} from '../commands/upgrade/plan/testing/real-pods.ts';
import {word} from '../deployment/plan/lines.ts';
import {inChromium} from '../reports/testing/browser.ts';

const PROGRAM = join(import.meta.dirname, '../bin/etcdsim');
const [OLD, NEW] = ['3.4.23', '3.5.16'];
const BINARIES = new Map(findRealBinaries());
const WAIT = {timeout: 120_000, interval: 100};

/** What the page shows, in its order: the text that each button copies, and what is done by hand. */
async function blocksOn(page, path) {
  await page.goto(pathToFileURL(path).href);
  // Every other block needs the functions of the folded one.
  expect(await page.locator('.steps button:visible').count()).toBe(0);
  await page.locator('.steps summary').click();
  await page.locator('.steps details.was-opened').waitFor();
  return page.locator('.steps button:visible, .steps pre.manual').evaluateAll((elements) =>
    elements.map((element) => {
      const block = {title: element.closest('li').querySelector('h3').textContent};
      if (element.matches('pre')) return {...block, byHand: element.textContent};
      navigator.clipboard.writeText = async (text) => Object.assign(block, {copied: text});
      element.click();
      return block;
    }),
  );
}

/** Unlike a script, an interactive shell expands `!` and aliases. */
class Terminal {
  output = '';
  count = 0;

  constructor({home}, tools) {
    const env = {PATH: `${tools}:/usr/bin:/bin`, PS1: '', PS2: '', HISTFILE: '', ETCDCTL_DIAL_TIMEOUT: '10s'};
    // In a session of its own, it cannot take the terminal of the tests.
    this.shell = spawn('bash', ['--norc', '--noediting', '-i'], {cwd: home, env, detached: true});
    for (const stream of [this.shell.stdout, this.shell.stderr])
      stream.on('data', (chunk) => {
        this.output += chunk;
      });
  }

  async type(text) {
    const [start, mark] = [this.output.length, `block ${++this.count} has ended`];
    this.shell.stdin.write(`${text}\necho ${mark}\n`);
    await vi.waitFor(() => expect(this.output.slice(start)).toContain(mark), WAIT);
    return this.output.slice(start);
  }

  async close() {
    await Promise.all([once(this.shell, 'exit'), this.shell.kill('SIGKILL')]);
  }
}

describe.runIf(BINARIES.has(OLD) && BINARIES.has(NEW))('the blocks of a page', () => {
  inChromium((browser) => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-pasted-'));
    let [pods, reserved, machine, terminal] = [];

    beforeAll(async () => {
      reserved = await reservePorts(2);
      pods = realPods(folder, OLD, reserved.ports, (release) => BINARIES.get(release));
      [machine] = pods.machines;
      await pods.enableAuth(BINARIES.get(OLD));
    });

    afterAll(async () => {
      await terminal?.close();
      await pods?.stop();
      reserved?.release();
      rmSync(folder, {recursive: true});
    });

    async function blocksOf(release, ...words) {
      const [page, config] = [join(folder, 'page.html'), join(folder, 'etcd.yaml')];
      // The exit code is the verdict.
      const {stdout, stderr} = await promisify(execFile)(PROGRAM, [...words, '--config', config, '--out', page]).catch(
        (error) => error,
      );
      const blocks = await blocksOn(browser.page, page);
      expect(blocks.length, stdout + stderr).toBeGreaterThan(3);
      await terminal?.close();
      terminal = new Terminal(machine, BINARIES.get(release));
      await terminal.type([...STAND_INS, "alias mv='mv -i' cp='cp -i'"].join('\n'));
      return blocks;
    }

    async function paste({copied}) {
      const {name, home, client} = machine;
      const values = {NAME: name, 'DATA-DIR': `${home}/data`, 'CLIENT-URL': client, 'CLIENT-URLS': client};
      const text = copied.replace(/<([A-Z-]+)>/g, (all, blank) => values[blank] ?? all);
      expect(text).not.toMatch(/^#/m);
      // The question for the password must be the last line, or the next one would answer it.
      const answered = text.replace(/(?<=\n)read -rsp .*(?=\n$)/, (line) => `{ ${line}; } <<<${word(PASSWORD)}`);
      return terminal.type(answered.replaceAll('/etc/kubernetes', home));
    }

    async function follow(blocks) {
      for (const block of blocks) {
        if (block.byHand !== undefined) {
          if (block.byHand.includes('given.db'))
            cpSync(join(folder, 'copy/member/snap/db'), join(machine.home, 'given.db'));
          applyDiff(machine.home, block.byHand.match(/(?<=^# {3})[+-].*/gm) ?? []);
          continue;
        }
        const output = await paste(block);
        expect(output).not.toMatch(/STOP|^bash: /m);
        expect(output.match(/(?<=^Step )\S+(?= is done)/gm)).toEqual(block.copied.match(/(?<=^begin )\S+/gm));
      }
    }

    test('upgrade a member, and its exit at the start ends the step at once', async () => {
      writeFileSync(join(folder, 'etcd.yaml'), pods.manifests[0]);
      const chosen = '--members 1 --cluster-history fresh --use plain --was none --jobs 1'.split(' ');
      const all = await blocksOf(OLD, 'upgrade', '--to', NEW, '--steps', ...chosen);
      expect(await browser.page.locator('.steps').textContent()).toContain('With authentication, export ETCDCTL_USER');
      await terminal.type(`export ETCDCTL_USER=${word(`root:${PASSWORD}`)}`);
      const back = all.findIndex(({title}) => /\bback\b/.test(title));
      const blocks = all.slice(0, back);
      const start = blocks.findLastIndex(({copied}) => copied?.includes('start_changed &&'));
      await follow(blocks.slice(0, start));

      const mistake = '    - --no-such-flag=1';
      applyDiff(machine.home, [`+${mistake}`]);
      const output = await paste(blocks[start]);
      expect(output).toContain('STOP: cp1 has exited at its start: flag provided but not defined: -no-such-flag');
      expect(output).not.toContain('perhaps of an earlier start');
      await terminal.type('stop_member');
      applyDiff(machine.home, [`-${mistake}`]);

      await follow(blocks.slice(start));
      expect(machine.starts.at(-1)).toContain(NEW);
      expect(await terminal.type('etcdctl get k')).toContain('k\nv\n');
    }, 300_000);

    test.runIf(isFullSweep)(
      'recover the member after it has lost its WAL',
      async () => {
        await terminal.type('stop_member && rm -r data/member/wal');
        cpSync(join(machine.home, 'data'), join(folder, 'copy'), {recursive: true});
        cpSync(join(machine.home, 'etcd.yaml'), join(folder, 'etcd.yaml'));
        await follow(await blocksOf(NEW, 'recover', join(folder, 'copy')));
        expect(await terminal.type('etcdctl get k')).toContain('k\nv\n');
      },
      300_000,
    );
  });
});
