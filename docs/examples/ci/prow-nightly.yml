# A periodic job for etcd's Prow. Add it to config/jobs/etcd/ of kubernetes/test-infra, and set ETCDSIM_PACKAGE and BUILD.
# It keeps no state. Each night compares main with the commit at which the newest release has branched off.
periodics:
  - name: ci-etcd-etcdsim-main
    cluster: k8s-infra-prow-build
    interval: 24h
    extra_refs:
      - org: etcd-io
        repo: etcd
        base_ref: main
    decorate: true
    decoration_config:
      # TIME, 30 minutes for bisections, and the builds.
      timeout: 190m
    annotations:
      testgrid-dashboards: sig-etcd-periodics, sig-etcd-main-periodics
      testgrid-tab-name: ci-etcd-etcdsim-main
    spec:
      containers:
        # etcd's image has Go, and no Node. test-infra updates its tag.
        - image: us-central1-docker.pkg.dev/k8s-staging-test-infra/images/kubekins-e2e:v20261228-8d1eda442e-master
          command:
            - runner.sh
          # With exec, etcdsim itself receives the signal if the job is aborted.
          args:
            - bash
            - -c
            - |
              set -euo pipefail
              tools=$(mktemp -d)
              (
                cd "$tools"
                curl --fail --silent --show-error "$NODE_RELEASE/SHASUMS256.txt" | grep 'linux-x64[.]tar[.]gz$' > sum
                read -r _ archive < sum
                curl --fail --silent --show-error --remote-name "$NODE_RELEASE/$archive"
                sha256sum --check sum
                tar --extract --file "$archive" --strip-components 1
              )
              export PATH="$tools/bin:$PATH"
              npm install --no-save --no-audit --no-fund --allow-git=root --allow-remote=root "$ETCDSIM_PACKAGE"
              # Prow shows this file as a link to the report.
              echo "$LOGS/logs/$JOB_NAME/$BUILD_ID/artifacts/etcdsim/index.html" > "$ARTIFACTS/etcdsim.link.txt"
              exec node_modules/.bin/etcdsim campaign $SCENARIOS --build "$BUILD" --built "$BUILT" --binary "$OLDER" --time "$TIME" --jobs 4 --id "$BUILD_ID" --fail-on regression --out "$ARTIFACTS/etcdsim"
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
              value: 2h
            - name: NODE_RELEASE
              value: https://nodejs.org/dist/latest-v26.x
            # The bucket to which this Prow uploads.
            - name: LOGS
              value: https://storage.googleapis.com/kubernetes-ci-logs
            # To find data races too, add a second job with another name, and with these two variables.
            # - name: CGO_ENABLED
            #   value: "1"
            # - name: GOFLAGS
            #   value: -race
          # One core for each of --jobs. test-infra demands limits that equal the requests.
          resources:
            requests:
              cpu: "4"
              memory: 8Gi
            limits:
              cpu: "4"
              memory: 8Gi
      nodeSelector:
        kubernetes.io/arch: amd64
