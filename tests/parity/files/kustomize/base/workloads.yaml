apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels: {tier: front}
  annotations: {}
  finalizers: [example.com/a, example.com/b]
spec:
  selector: {matchLabels: {app: web}}
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: web
      priorityClassName: high
      imagePullSecrets: [{name: password}, {name: elsewhere}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: zone, labelSelector: {matchLabels: {app: web}}}
      tolerations: [{key: a}, {key: b}]
      initContainers: [{name: setup, image: "registry:5000/tools/setup@sha256:00"}]
      containers:
      - name: web
        image: nginx:1.25
        args: [--one, "A sentence that is longer than eighty characters, so that the writer has to decide whether to fold it."]
        env:
        - {name: FIRST, value: on}
        - {name: SECOND, valueFrom: {secretKeyRef: {name: password, key: short}}}
        - {name: THIRD, value: "3"}
        - {name: URL, value: "http://HOST:80/path"}
        envFrom: [{configMapRef: {name: settings}}]
        ports: [{containerPort: 53, protocol: TCP, name: tcp}, {containerPort: 53, protocol: UDP, name: udp}]
      - {name: sidecar, image: nginx-exporter}
      - {name: gone, image: busybox}
      volumes:
      - {name: settings, configMap: {name: settings}}
      - {name: data, persistentVolumeClaim: {claimName: data}}
      - {name: both, projected: {sources: [{secret: {name: fixed}}, {configMap: {name: nothing}}]}}
---
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce]}}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 10}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: input, annotations: {config.kubernetes.io/local-config: "true"}}, data: {n: "7"}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: unwanted}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: web
  template: {spec: {containers: [{name: db, image: "postgres:16"}]}}
  volumeClaimTemplates: [{metadata: {name: data}}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec:
  schedule: "* * * * *"
  jobTemplate: {spec: {template: {spec: {containers: [{name: c, image: nginx, envFrom: [{secretRef: {name: password}}]}]}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  tls: [{secretName: password}]
  rules: [{http: {paths: [{path: /, backend: {service: {name: web}}}]}}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec: {podSelector: {}, ingress: [{from: [{podSelector: {matchLabels: {a: b}}}]}]}
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: one}
spec: {size: 1, ratio: 0.5, parts: [{name: a}, {name: b}], deep: {containers: [{image: nginx}]}}
