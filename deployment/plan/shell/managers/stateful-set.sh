# deployment/plan/shell/managers/stateful-set.sh: a member in the pod `pod` of a StatefulSet.
# A StatefulSet stops all pods or none, so all-pods.sh or one-pod.sh has the functions that stop and start.

# The object on the server can differ from the user's file.
spec_of() { @KUBECTL@ get statefulset @SET@ -o "jsonpath={.spec.$1}"; }

knows_member() {
  local policy
  policy=$(spec_of persistentVolumeClaimRetentionPolicy.whenScaled) || return
  if [ "$policy" = Delete ]; then stop 'scaling down would delete the volumes.' 'Set whenScaled to Retain.'; fi
}

member_log() { @KUBECTL@ logs --tail @LOG_LINES@ "$pod"; }

own_settings() { spec_of template; }

# With OnDelete, a changed template reaches a pod only when that is deleted, so the plan decides the order.
set_on_delete() {
  @KUBECTL@ patch statefulset @SET@ --type merge \
    -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
}

delete_pod() { @KUBECTL@ delete pod "$pod" --ignore-not-found; }

# With OrderedReady, which is the default, the controller creates a pod only while all pods before it are ready, and it
# replaces no pod that is not ready (Kubernetes: "StatefulSets", "Forced rollback").
may_scale_up() {
  local policy probes
  policy=$(spec_of podManagementPolicy) || return
  if [ "$policy" = Parallel ]; then return 0; fi
  probes=$(spec_of 'template.spec.containers[*].readinessProbe') || return
  probes+=$(spec_of 'template.spec.containers[*].startupProbe') || return
  if [ "$probes" ]; then
    stop 'with OrderedReady, the other pods would wait for the first, which has no quorum.' \
      'Remove readinessProbe and startupProbe from the template of the StatefulSet, until the end.'
  fi
}

scale_up() {
  local count
  count=@COUNT@ || return
  if [ "$count" != 1 ]; then may_scale_up || return; fi
  @KUBECTL@ scale statefulset @SET@ --replicas="$count"
}
