apiVersion: v1
kind: ServiceAccount
metadata: {name: web}
imagePullSecrets: [{name: one}, {name: two}]
---
apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {app: web, tier: front}
  annotations:
    short: text
    lines: "one\ntwo\n"
    long: "0123456789 0123456789 0123456789 0123456789 0123456789 0123456789 0123456789 0123456789 0123456789 0123456789 0123456789 0123456789 0123456789"
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: "1", controller: true}]
spec:
  nodeName: described
  serviceAccountName: web
  automountServiceAccountToken: false
  nodeSelector: {disk: ssd, zone: a}
  securityContext: {seccompProfile: {type: RuntimeDefault}}
  readinessGates: [{conditionType: example.com/gate}]
  tolerations: [{operator: Exists}, {key: a, value: b, effect: NoSchedule}]
  topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]
  initContainers: [{name: setup, image: busybox, command: [sh, -c, "one\ntwo"]}]
  containers:
  - name: web
    image: nginx
    args: [--verbose]
    ports: [{containerPort: 80}, {containerPort: 53, protocol: UDP, hostPort: 53}]
    resources: {requests: {cpu: 250m, memory: 64Mi}, limits: {memory: 128Mi, example.com/gpu: 1}}
    livenessProbe: {httpGet: {path: /healthz, port: http}, initialDelaySeconds: 5}
    readinessProbe: {exec: {command: [test, -f, /ready]}}
    startupProbe: {tcpSocket: {port: 80}}
    envFrom: [{configMapRef: {name: settings}}, {prefix: S_, secretRef: {name: password, optional: true}}]
    env:
    - {name: PLAIN, value: "one\ntwo"}
    - {name: EMPTY}
    - {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: APP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
    - {name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
    - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
    - {name: PASSWORD, valueFrom: {secretKeyRef: {name: password, key: a}}}
    - {name: MODE, valueFrom: {configMapKeyRef: {name: settings, key: a}}}
    volumeMounts: [{name: scratch, mountPath: /tmp}, {name: settings, mountPath: /etc/a, readOnly: true, subPath: a}]
  volumes:
  - {name: scratch, emptyDir: {}}
  - {name: settings, configMap: {name: settings}}
  - {name: password, secret: {secretName: password}}
  - {name: data, persistentVolumeClaim: {claimName: data}}
  - {name: host, hostPath: {path: /var/log}}
  - {name: facts, downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}}
  - {name: token, projected: {sources: [{serviceAccountToken: {path: token}}, {downwardAPI: {items: []}}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: web-2}
spec: {serviceAccountName: web, automountServiceAccountToken: false, containers: [{name: web, image: nginx}]}
---
apiVersion: v1
kind: Node
metadata: {name: described, labels: {node-role.kubernetes.io/worker: "", node-role.kubernetes.io/edge: ""}}
spec: {podCIDR: 10.1.0.0/24, taints: [{key: b, effect: NoSchedule}, {key: a, value: "1", effect: NoExecute}]}
status:
  capacity: {cpu: "2", memory: 1Gi, pods: "10", hugepages-2Mi: "0", example.com/gpu: "2"}
  addresses: [{type: InternalIP, address: 192.0.2.1}, {type: Hostname, address: described}]
  conditions: [{type: Ready, status: "True", reason: KubeletReady, message: ready, lastHeartbeatTime: "2020-01-01T00:00:00Z"}]
  nodeInfo: {kubeletVersion: v1.36.0, architecture: amd64}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: NotIn, values: [b, a]}]}
  template:
    metadata: {labels: {app: web}, annotations: {a: b}}
    spec:
      serviceAccountName: web
      initContainers: [{name: setup, image: busybox}]
      containers: [{name: web, image: nginx, ports: [{containerPort: 80}], livenessProbe: {grpc: {port: 9}}}]
      volumes: [{name: scratch, emptyDir: {medium: Memory, sizeLimit: 1Mi}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: postgres}]}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      nodeSelector: {a: b, c: d}
      containers: [{name: agent, image: agent}]
      volumes: [{name: own, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: once}
spec:
  completionMode: Indexed
  completions: 3
  activeDeadlineSeconds: 60
  template: {spec: {restartPolicy: Never, containers: [{name: once, image: busybox}]}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: 0 1 * * *
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: once, image: busybox}]}}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: NodePort
  clusterIP: 10.96.0.77
  selector: {app: web, tier: front}
  ports: [{name: http, port: 80, targetPort: http, nodePort: 30077}, {name: dns, port: 53, protocol: UDP, nodePort: 30078}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.0.1]}
- {addresses: [10.1.0.2], conditions: {ready: false}}
- {addresses: [10.1.0.3]}
- {addresses: [10.1.0.4]}
- {addresses: [10.1.0.5]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  ingressClassName: main
  tls: [{secretName: password, hosts: [a.example.com, b.example.com]}]
  rules:
  - host: a.example.com
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      - {path: /old, pathType: Prefix, backend: {service: {name: gone, port: {name: http}}}}
  - http: {paths: [{path: /files, pathType: Prefix, backend: {resource: {kind: Bucket, name: files}}}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  ingress:
  - ports: [{port: 80}, {port: 90, endPort: 99}]
    from: [{podSelector: {matchLabels: {a: b}}, namespaceSelector: {}}, {ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]
  - {}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {a: "one\ntwo"}
binaryData: {b: AAEC}
---
{apiVersion: v1, kind: Secret, metadata: {name: password}, stringData: {a: secret}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: slow, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: described}
spec:
  accessModes: [ReadWriteMany, ReadWriteOnce]
  capacity: {storage: 1Gi}
  claimRef: {namespace: describe, name: data}
  csi: {driver: example.com, volumeHandle: one}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a, b]}]}]}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: described}
rules:
- {apiGroups: ["", apps], resources: [pods, deployments/scale], verbs: [list, get]}
- {apiGroups: [""], resources: [pods], verbs: [get, delete]}
- {apiGroups: [""], resources: [secrets], resourceNames: [b, a], verbs: [get]}
- {nonResourceURLs: [/healthz, /version], verbs: [get, post]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: web}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: described}
subjects: [{kind: ServiceAccount, name: web, namespace: describe}, {kind: User, name: ada}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 5
  behavior: {scaleDown: {stabilizationWindowSeconds: 60}}
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
  - {type: ContainerResource, containerResource: {name: memory, container: web, target: {type: AverageValue, averageValue: 1Gi}}}
  - {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: 1k}}}
  - {type: Object, object: {metric: {name: hits}, describedObject: {kind: Ingress, name: web}, target: {type: Value, value: 2k}}}
  - {type: External, external: {metric: {name: queue}, target: {type: AverageValue, averageValue: "30"}}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 50%, selector: {matchLabels: {app: web}}}}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: any, labels: {a: b}, ownerReferences: [{apiVersion: v1, kind: Pod, name: web-1, uid: "1"}], finalizers: [example.com/a]}
spec: {holderIdentity: me, leaseDurationSeconds: 10}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: limits}, spec: {limits: [{type: Container, max: {cpu: "2"}, min: {cpu: 10m}}]}}
---
{apiVersion: v1, kind: ResourceQuota, metadata: {name: quota}, spec: {hard: {count/widgets.example.com: "5"}}}
