# A presubmit job of Prow for pull requests to etcd. Add it to your job configuration, and set the repository, the
# image, ETCDSIM_PACKAGE and BUILD. etcdsim reads PULL_BASE_SHA and ARTIFACTS itself.
presubmits:
  ORG/REPOSITORY:
    - name: pull-etcd-etcdsim
      decorate: true
      decoration_config:
        timeout: 30m
      skip_if_only_changed: '\.md$|^Documentation/'
      spec:
        containers:
          # Replace it with an image that also has what your build needs.
          - image: node:26
            # With exec, etcdsim itself receives the signal if the job is aborted.
            command:
              - sh
              - -ec
              - |
                npm install --no-save --no-audit --no-fund --allow-git=root --allow-remote=root "$ETCDSIM_PACKAGE"
                exec node_modules/.bin/etcdsim pull-request $SCENARIOS --build "$BUILD" --built "$BUILT" --binary "$OLDER" --time "$TIME" --jobs 4
            env:
              # One commit, or a tarball from `npm pack`: its URL, or its path in the repository, beginning with `./`.
              - name: ETCDSIM_PACKAGE
                value: git+https://HOST/PATH/etcdsim.git#COMMIT
              # Your shell command that builds etcd, and the program that it makes.
              - name: BUILD
                value: ""
              - name: BUILT
                value: bin/etcd
              # The release for upgrades and downgrades. `previous` downloads the minor before your build.
              - name: OLDER
                value: previous
              - name: SCENARIOS
                value: all
              - name: TIME
                value: 10m
              # To find data races too, add a second job with another name, and with these two variables.
              # - name: CGO_ENABLED
              #   value: "1"
              # - name: GOFLAGS
              #   value: -race
            # One core for each of --jobs.
            resources:
              requests:
                cpu: "4"
                memory: 8Gi
              limits:
                cpu: "4"
                memory: 8Gi
