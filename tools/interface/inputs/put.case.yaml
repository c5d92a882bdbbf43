title: a put succeeds
cluster: { members: 1, release: 3.5.16 }
steps:
  - put: { key: a, value: b }
