apiVersion: v1
kind: Service
metadata: {name: hook, annotations: {escaped: $$$$(SERVICE)}}
spec: {ports: [{port: 443}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: manager}
spec:
  template:
    spec:
      containers:
      - name: $(SERVICE)
        image: manager:v1
        args: ["--url=$(SERVICE).$(NAMESPACE):$(PORT)", $(UNKNOWN), $$(SERVICE), $(KEY), $(SERVICE, a$, $a]
---
apiVersion: example.com/v1
kind: Pool
metadata: {name: pool}
spec:
  secretName: key
  foreign: hook
  service: {name: hook}
  title: pool
  hosts: [$(SERVICE).$(NAMESPACE).svc]
  port: $(PORT)
  image: worker:v1
