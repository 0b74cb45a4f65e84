{apiVersion: builtin, kind: LabelTransformer, metadata: {name: a}, labels: {part-of: shop},
 fieldSpecs: [{path: metadata/labels, create: true}]}
---
{apiVersion: builtin, kind: ImageTagTransformer, metadata: {name: b}, imageTag: {name: manager, newName: example.com/manager}}
---
{apiVersion: builtin, kind: PatchTransformer, metadata: {name: c}, target: {kind: Pool},
 patch: '[{"op": "add", "path": "/spec/patched", "value": true}]'}
---
{apiVersion: builtin, kind: PatchJson6902Transformer, metadata: {name: d}, target: {version: v1, kind: Service, name: hook},
 jsonOp: '[{"op": "add", "path": "/spec/type", "value": "NodePort"}]'}
---
{apiVersion: builtin, kind: PatchStrategicMergeTransformer, metadata: {name: e},
 patches: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: manager}, spec: {paused: true}}'}
---
{apiVersion: builtin, kind: ReplacementTransformer, metadata: {name: f},
 replacements: [{source: {kind: Service}, targets: [{select: {kind: Pool}, fieldPaths: [spec.copied], options: {create: true}}]}]}
