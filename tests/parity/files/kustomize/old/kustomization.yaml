bases: [../twice/a]
commonLabels: {old: style}
patchesStrategicMerge:
- |-
  apiVersion: v1
  kind: Service
  metadata: {name: web}
  spec: {ports: [{port: 443}, {port: 80, name: http}]}
patchesJson6902:
- target: {group: apps, version: v1, kind: StatefulSet, name: a-db}
  patch: '[{"op": "remove", "path": "/spec/volumeClaimTemplates"}]'
