resources: [objects.yaml]
secretGenerator: [{name: key, literals: [a=b]}]
configurations: [fields.yaml]
vars:
- {name: SERVICE, objref: {apiVersion: v1, kind: Service, name: hook}}
- {name: PORT, objref: {apiVersion: v1, kind: Service, name: hook}, fieldref: {fieldPath: 'spec.ports[0].port'}}
- {name: KEY, objref: {apiVersion: v1, kind: Secret, name: key}}
