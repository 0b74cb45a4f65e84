apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../base, namespace.yaml]
components: [../monitoring]
namespace: production
namePrefix: p-
nameSuffix: -s
commonAnnotations: {owner: team, count: "1"}
labels:
- pairs: {plain: a}
  fields: [{kind: Widget, path: spec/podLabels, create: true}]
- {pairs: {templates: b}, includeTemplates: true}
- {pairs: {selectors: c}, includeSelectors: true}
images:
- {name: nginx, newName: mirror/nginx, newTag: "1.27"}
- {name: "registry:5000/tools/setup", newTag: v2}
- {name: postgres, digest: "sha256:11"}
replicas: [{name: web, count: 5}, {name: db, count: 0}]
generatorOptions: {annotations: {made: here}}
configMapGenerator: [{name: settings, behavior: merge, literals: [MODE=fast]}]
secretGenerator: [{name: password, behavior: replace, literals: [short=b]}]
patches:
- path: web.yaml
- patch: '{apiVersion: v1, kind: ConfigMap, metadata: {name: unwanted}, $patch: delete}'
- patch: '{apiVersion: example.com/v1, kind: Widget, metadata: {name: one}, spec: {size: null, parts: [{name: c}]}}'
- target: {labelSelector: tier=front}
  patch: |-
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --two}
    - {op: add, path: /spec/minReadySeconds, value: 3}
- target: {kind: Cron.*, name: back.*}
  patch: '{kind: CronJob, metadata: {name: nightly}}'
  options: {allowNameChange: true}
replacements:
- path: replacements.yaml
- source: {kind: ConfigMap, name: input, fieldPath: data.n}
  targets:
  - {select: {kind: HorizontalPodAutoscaler}, fieldPaths: [spec.maxReplicas]}
  - {select: {name: web}, reject: [{kind: Ingress}, {labelSelector: tier}], fieldPaths: ["metadata.annotations.[example.com/n]"], options: {create: true}}
  - {select: {kind: Widget}, fieldPaths: [spec.new.size, "spec.parts.[name=d].size", spec.parts.*.weight], options: {create: true}}
