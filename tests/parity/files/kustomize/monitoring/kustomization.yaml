apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator: [{name: settings, behavior: merge, literals: [METRICS=on]}]
patches:
- target: {kind: Deployment|StatefulSet}
  patch: '{kind: any, metadata: {name: any, annotations: {scrape: "true"}}}'
