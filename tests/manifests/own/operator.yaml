# The usual parts of an operator's manifest. Its roles use each form of a rule, and its bindings each kind of subject.
apiVersion: v1
kind: Namespace
metadata: {name: widgets, labels: {app: widgets}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, properties: {size: {type: integer, default: 1}}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: operator, namespace: widgets, labels: {app: widgets}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: widgets}
rules:
- {apiGroups: [example.com], resources: [widgets, widgets/status], verbs: ["*"]}
- {apiGroups: ["*"], resources: ["*/scale"], verbs: [get, update]}
- {nonResourceURLs: [/metrics, /logs/*], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: widgets}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: widgets}
subjects: [{kind: ServiceAccount, name: operator, namespace: widgets}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: all-accounts, namespace: widgets}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: widgets}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:serviceaccounts:widgets"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: certificate, namespace: widgets}
rules: [{apiGroups: [""], resources: [secrets], resourceNames: [webhook], verbs: [get, update]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: certificate, namespace: widgets}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: certificate}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:serviceaccount:widgets:operator"}]
---
apiVersion: v1
kind: Service
metadata: {name: webhook, namespace: widgets}
spec: {selector: {app: widgets}, ports: [{port: 443, protocol: TCP}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: widgets}
webhooks:
- name: widgets.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {name: webhook, namespace: widgets}}
  rules: [{apiGroups: [example.com], apiVersions: [v1], resources: [widgets], operations: [CREATE, UPDATE]}]
