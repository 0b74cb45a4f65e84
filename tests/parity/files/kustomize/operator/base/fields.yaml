nameReference:
- {kind: Secret, version: v1, fieldSpecs: [{kind: Pool, group: example.com, path: spec/secretName}]}
- {kind: Service, group: other.example.com, fieldSpecs: [{kind: Pool, path: spec/foreign}]}
- {kind: Service, fieldSpecs: [{kind: Pool, path: spec/service/name}]}
namespace: [{kind: Pool, path: spec/service/namespace, create: true}]
namePrefix: [{kind: Pool, path: spec/title}, {path: metadata/name}]
nameSuffix: [{kind: Pool, path: spec/title}]
varReference: [{kind: Pool, path: spec/hosts}, {kind: Pool, path: spec/port}, {path: metadata/annotations}]
commonLabels: [{kind: Pool, path: spec/selector, create: true}]
templateLabels: [{kind: Pool, path: spec/template/labels, create: true}]
commonAnnotations: [{kind: Pool, path: spec/template/annotations, create: true}]
images: [{kind: Pool, path: spec/image}]
replicas: [{kind: Pool, path: spec/size, create: true}]
