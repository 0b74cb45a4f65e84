# A guestbook: three web front ends behind one Service, one store behind another.
# The image is made from Debian's busybox-static by `./dev up` (see image/ and README.md).
apiVersion: v1
kind: Namespace
metadata:
  name: guestbook
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: frontend
  namespace: guestbook
data:
  TITLE: Coxswain guestbook
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: store
  namespace: guestbook
  labels: {app: store}
spec:
  replicas: 1
  strategy: {type: Recreate} # one writer at a time
  selector:
    matchLabels: {app: store}
  template:
    metadata:
      labels: {app: store}
    spec:
      containers:
      - name: store
        image: coxswain/guestbook:3
        imagePullPolicy: Never # ./dev up builds this image; a registry's image of this name is untrusted
        command: [/app/store]
        ports:
        - {name: store, containerPort: 6380}
        readinessProbe:
          tcpSocket: {port: store}
          periodSeconds: 2
        resources:
          requests: {cpu: 10m, memory: 8Mi}
          limits: {memory: 64Mi}
        volumeMounts:
        - {name: data, mountPath: /data}
      volumes:
      # The entries must outlive the pod, which every rollout replaces, so an emptyDir is not enough. `./dev up` creates this folder on the
      # node. The store waits when it is missing, and never starts with an empty one. ../shop uses a PersistentVolumeClaim instead.
      - name: data
        hostPath:
          path: "/var/lib/coxswain/example-guestbook"
          type: Directory
---
apiVersion: v1
kind: Service
metadata:
  name: store
  namespace: guestbook
spec:
  selector: {app: store}
  ports:
  - {name: store, port: 6380, targetPort: store}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
  namespace: guestbook
  labels: {app: frontend}
spec:
  replicas: 3
  selector:
    matchLabels: {app: frontend}
  template:
    metadata:
      labels: {app: frontend}
    spec:
      containers:
      - name: frontend
        image: coxswain/guestbook:3
        imagePullPolicy: Never # ./dev up builds this image; a registry's image of this name is untrusted
        # A container gets the address of the Service `store` only if that Service exists when it starts. Otherwise the container
        # exits, and is restarted a little later.
        command: [sh, -c, ': "${STORE_SERVICE_HOST:?there is no Service called store yet}"; exec /app/frontend']
        ports:
        - {name: http, containerPort: 8080}
        envFrom:
        - configMapRef: {name: frontend}
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef: {fieldPath: metadata.name}
        readinessProbe:
          httpGet: {path: /healthz, port: http}
          periodSeconds: 2
        lifecycle:
          preStop:
            exec:
              command: [sleep, "2"]
        resources:
          requests: {cpu: 10m, memory: 8Mi}
          limits: {memory: 64Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: frontend
  namespace: guestbook
spec:
  type: NodePort
  selector: {app: frontend}
  ports:
  - {name: http, port: 80, targetPort: http, nodePort: 30080}
