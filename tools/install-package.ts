// tools/install-package.ts: packs this checkout and installs it as the tests of the templates do, and prints the path of its command.
import {installedProgram} from '../cli/testing/installed-package.ts';

console.log(installedProgram());
