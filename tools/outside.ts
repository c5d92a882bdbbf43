// tools/outside.ts: `npm run tool -- outside [binaries]`: says what the long tests skip on this machine; exit code 3 if they skip something.
// With `binaries`, only real etcd counts. It fails if something is required and missing.
import {
  CURRENT_RELEASES,
  findArm64Machine,
  findChromium,
  findCurrentBinaries,
  findDelve,
  findGo,
  findImageTools,
  findJq,
  findKubernetes,
  findNewestGo,
  findNpms,
  findPgBouncer,
  findPostgres,
  findRealBinaries,
  findShared,
  findUnlistedBinary,
  findWorkflowChecks,
  hasNamespaces,
  hasSandbox,
  NPM_MAJORS,
  REAL_RELEASES,
} from '../base/testing/outside.ts';
import {EXIT_OK, EXIT_UNKNOWN} from '../cli/exit-code.ts';
import {runTool} from './run-tool.ts';

await runTool('outside', async () => {
  const hasBinaries = [
    findRealBinaries().size === REAL_RELEASES.length,
    findCurrentBinaries().size === CURRENT_RELEASES.length,
    findUnlistedBinary() !== undefined,
  ].every(Boolean);
  const others =
    process.argv[2] === 'binaries'
      ? []
      : [
          findShared('data'),
          findArm64Machine(),
          findChromium(),
          findDelve(),
          findGo(),
          findNewestGo(),
          findNpms().size === NPM_MAJORS.length || undefined,
          findImageTools(),
          findJq(),
          findPostgres(),
          findPgBouncer(),
          findWorkflowChecks(),
          findKubernetes(),
          hasNamespaces() || undefined,
          hasSandbox() || undefined,
        ];
  return hasBinaries && !others.includes(undefined) ? EXIT_OK : EXIT_UNKNOWN;
});
