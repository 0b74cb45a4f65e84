- source: {kind: Service, name: web}
  targets:
  - select: {kind: Deployment}
    fieldPaths: ["spec.template.spec.containers.[name=web].env.[name=URL].value"]
    options: {delimiter: /, index: 2}
- source: {kind: Deployment, fieldPath: spec.template.spec.containers.0.image, options: {delimiter: ":", index: 1}}
  targets: [{select: {kind: Deployment}, fieldPaths: [metadata.labels.tier]}]
- source: {kind: Deployment, fieldPath: spec.template.spec.tolerations}
  targets: [{select: {kind: StatefulSet}, fieldPaths: [spec.template.spec.tolerations], options: {create: true}}]
