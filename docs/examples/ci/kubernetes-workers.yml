# Eight workers for the campaigns of one queue. Set ETCDSIM_PACKAGE, then:
#   kubectl create secret generic etcdsim-queue --from-literal=url=postgres://USER@HOST/DATABASE --from-file=password=FILE
#   kubectl create -f kubernetes-workers.yml
# FILE has the password, without a line end. Workers end with their campaign, so create the Job for each night.
apiVersion: batch/v1
kind: Job
metadata:
  name: etcdsim-workers
spec:
  parallelism: 8
  # A worker that is evicted loses nothing: another one gets its runs.
  backoffLimit: 20
  activeDeadlineSeconds: 28800
  ttlSecondsAfterFinished: 3600
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: worker
          image: node:26
          workingDir: /home/node
          # With exec, the worker itself receives SIGTERM.
          command:
            - sh
            - -ec
            - |
              npm install --no-save --no-audit --no-fund --allow-git=root --allow-remote=root "$ETCDSIM_PACKAGE"
              exec node_modules/.bin/etcdsim worker --queue "$QUEUE" --jobs 2
          env:
            # The same version as the campaign. Prefer the URL of a tarball from `npm pack`: with a git URL, each pod builds etcdsim.
            - name: ETCDSIM_PACKAGE
              value: git+https://HOST/PATH/etcdsim.git#COMMIT
            - name: QUEUE
              valueFrom:
                secretKeyRef:
                  name: etcdsim-queue
                  key: url
            # Not in the URL, because `ps` shows arguments.
            - name: PGPASSWORD
              valueFrom:
                secretKeyRef:
                  name: etcdsim-queue
                  key: password
          # One core for each of --jobs.
          resources:
            requests:
              cpu: "2"
              memory: 2Gi
            limits:
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
