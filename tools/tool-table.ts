// tools/tool-table.ts: the tools that `npm run tool` lists and starts. The top of each one's file has its options.

export interface Tool {
  /** From tools/. */
  readonly file: string;
  readonly purpose: string;
}

const tool = (file: string, purpose: string): Tool => ({file, purpose});

/** By the title of their group, and by name. */
export const TOOLS: Readonly<Record<string, Readonly<Record<string, Tool>>>> = {
  'Test the checks': {
    mutants: tool('mutants/main.ts', 'puts defects into the model, and counts how many are found'),
    explained: tool('explained.ts', 'explains failures of known bugs, and checks each cause and reproduction'),
    'nothing-hides': tool('symptoms/nothing-hides.ts', 'measures whether accepted bugs hide other bugs'),
    'explain-failures': tool('explain-failures.ts', 'explains a failure of each given mutant or release, for a reader'),
    bench: tool('bench/main.ts', 'measures speed, memory, and which bugs the search finds'),
  },
  'Compare with real etcd': {
    fidelity: tool('fidelity.ts', 'sends the same random requests to the model and to real releases'),
    exchange: tool('exchange/main.ts', "starts real members on the model's data, and the model on theirs"),
    'etcdctl-transcripts': tool('etcdctl-transcripts/main.ts', 'compares what etcdctl prints for both'),
    'upgrade-truth': tool('upgrade-truth/main.ts', 'follows the answers of upgrade and recover on real clusters'),
    changelog: tool('changelog.ts', "lists the entries of etcd's changelogs that the ledger has not examined"),
    oracle: tool('oracle.ts', "runs the data-driven tests of etcd's raft library on the model"),
  },
  'Test the whole product': {
    newcomer: tool('newcomer.ts', "installs the package of the last commit, and runs the manual's commands"),
    site: tool('site/main.ts', 'builds the manual as a site, with real reports'),
    'check-site': tool('site/check.ts', 'reads that site in Chromium'),
    kills: tool('kills.ts', 'kills a campaign at random times; each result must be stored once'),
    kubernetes: tool('kubernetes.ts', 'runs kube-apiserver on a served cluster, with faults and an upgrade'),
    interface: tool('interface/main.ts', 'lists what a release has offered and this code lacks'),
  },
  'Write files of the repository': {
    marks: tool('marks.ts', 'the list of coverage points; run it for a new mark'),
    symptoms: tool('symptoms/main.ts', 'the findings that each known bug causes; run it for a new bug'),
    'log-signatures': tool('log-signatures/main.ts', 'the phrases of diagnose; run it for a new cause, bug or minor'),
    'rare-functions': tool('rare-functions.ts', 'the tests of rarely used code; run it for a new minor, case or batch'),
    boundaries: tool('boundaries.ts', 'the answers of real releases on both sides of a change in the ledger'),
    transcripts: tool('transcripts.ts', 'the answers of real etcd 0.4 to 2.3'),
    'gateway-answers': tool('gateway-answers.ts', 'the answers of real JSON gateways'),
    upgrades: tool('upgrades.ts', 'docs/upgrade-table.md'),
  },
  'Prepare the long tests': {
    outside: tool('outside.ts', 'says what they would skip on this machine'),
    'install-package': tool('install-package.ts', 'installs the tarball of this checkout, and prints its command'),
    drivers: tool('drivers.ts', 'builds the drivers of the releases in .ci/etcd/, and prints folders for --binary'),
  },
};
