// tools/docs/main.ts: `npm run docs` writes all parts of the manual that are made from the code, and the JSON Schemas.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {ROOT} from '../source-files.ts';
import {generatedFiles, readFromRoot} from './generated.ts';

for (const {path, text} of await generatedFiles()) {
  if (readFromRoot(path) === text) continue;
  writeFileSync(join(ROOT, path), text);
  console.log(`wrote ${path}`);
}
