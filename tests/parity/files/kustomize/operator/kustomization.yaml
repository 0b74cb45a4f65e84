resources: [base]
namespace: system
namePrefix: my-
nameSuffix: -x
commonLabels: {app: shop}
commonAnnotations: {team: a}
labels: [{pairs: {tier: web}, includeTemplates: true}]
images: [{name: worker, newTag: v2}]
replicas: [{name: pool, count: 4}]
transformers:
- transformers.yaml
- |
  {apiVersion: builtin, kind: AnnotationsTransformer, metadata: {name: inline}, annotations: {a: b},
   fieldSpecs: [{kind: Service, path: metadata/annotations, create: true}]}
vars:
- {name: NAMESPACE, objRef: {version: v1, kind: Service, name: hook}, fieldRef: {fieldpath: metadata.namespace}}
