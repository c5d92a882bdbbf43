# A nightly campaign on four machines. Copy it into .gitlab-ci.yml, set the four variables, and add a pipeline schedule.
.etcdsim:
  image: node:26
  variables:
    # One commit, or a tarball from `npm pack`: its URL, or its path in the repository, beginning with `./`.
    ETCDSIM_PACKAGE: git+https://HOST/PATH/etcdsim.git#COMMIT
    # Scenarios and case files, with options such as --release 3.6.
    SCENARIOS: all
    TIME: 20m
    # Of all shards together. Use half of the runs of the first night.
    MIN_RUNS: "1000"
  before_script:
    - npm install --no-save --no-audit --no-fund ./etcdsim-package/*.tgz
  # The state of the last night. Runners on several machines need a distributed cache.
  cache:
    key: etcdsim-state
    paths: [.etcdsim]
    policy: pull

# Installing from a git URL builds etcdsim, so one job does that for all the others.
# `npm pack` refuses its own argument with the value `root`, so the options have `all`.
etcdsim-package:
  extends: .etcdsim
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  needs: []
  before_script: []
  script:
    - mkdir etcdsim-package && npm pack --pack-destination etcdsim-package --allow-git=all --allow-remote=all "$ETCDSIM_PACKAGE"
  artifacts:
    paths: [etcdsim-package]
    expire_in: 7 days

etcdsim-shard:
  extends: .etcdsim
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  needs: [etcdsim-package]
  parallel: 4
  timeout: 40m
  # The id of the pipeline selects the seeds: nights differ, and a job that is run again repeats its own.
  script:
    - npx --no-install etcdsim campaign $SCENARIOS --time "$TIME" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --state .etcdsim --fail-on new --out "shards/$CI_NODE_INDEX"
  artifacts:
    when: always
    paths: [shards]
    expire_in: 7 days

etcdsim-merge:
  extends: .etcdsim
  # Also if a shard has failed: the report then has its causes, or says that it is missing.
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  needs: [etcdsim-package, etcdsim-shard]
  resource_group: etcdsim-state
  timeout: 20m
  script:
    - npx --no-install etcdsim campaign merge shards/* --min-runs "$MIN_RUNS" --require-all --state .etcdsim --fail-on new --out report
  # Also after a failed night, whose causes the next one must know.
  cache:
    policy: pull-push
    when: always
  artifacts:
    when: always
    paths: [report]
    reports:
      junit: report/junit.xml
