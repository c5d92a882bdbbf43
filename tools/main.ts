// tools/main.ts: `npm run tool` lists the tools, and `npm run tool -- NAME [OPTION…]` starts one.
import {join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {EXIT_INPUT} from '../cli/exit-code.ts';
import {TOOLS} from './tool-table.ts';

const tools = new Map(Object.values(TOOLS).flatMap((group) => Object.entries(group)));
const [name = '--help', ...options] = process.argv.slice(2);
const tool = tools.get(name);

if (tool !== undefined) {
  // The tool runs in this process, so that it receives signals and sets the exit code as if Node had started its file.
  const path = join(import.meta.dirname, tool.file);
  process.argv = [process.execPath, path, ...options];
  await import(pathToFileURL(path).href);
} else if (name === '--help' || name === '-h') {
  printList();
} else {
  console.error(`there is no tool '${name}'; \`npm run tool\` lists them`);
  process.exitCode = EXIT_INPUT;
}

function printList(): void {
  const width = Math.max(...[...tools.keys()].map((one) => one.length));
  console.log('usage: npm run tool -- NAME [OPTION…]');
  for (const [title, group] of Object.entries(TOOLS)) {
    console.log(`\n${title}`);
    for (const [one, {purpose}] of Object.entries(group)) console.log(`  ${one.padEnd(width)}  ${purpose}`);
  }
  console.log("\ntools/tool-table.ts names each tool's file, whose first lines describe its options.");
}
