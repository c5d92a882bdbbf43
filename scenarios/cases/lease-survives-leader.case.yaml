title: a key on a lease outlives the leader, and ends once (k8s masterleases)
cluster: { members: 3 }
# Up to 3.1, the time to live of a lease that has ended is an error.
appliesTo: 3.2-
steps:
  - { leaseGrant: { ttl: 5 }, as: lease }
  - put: { key: svc, value: x, lease: $lease.id }
  - { leader: {}, as: old }
  - kill: $old
  - sleep: 2s
  - { get: { key: svc }, expect: { count: 1 } }
  - sleep: 13s
  - { leaseTimeToLive: { id: $lease.id }, expect: { ttl: -1 } }
  - start: $old
  - { put: { key: svc, value: y, lease: $lease.id }, expect: { error: "etcdserver: requested lease not found" } }
