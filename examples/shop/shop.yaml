# A shop: a web front end behind an Ingress, a database with a volume of its own, and a job that runs every minute.
# README.md says what to try. All of them use the image of the guestbook example, which `./dev up` builds.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
---
# A headless Service: the name `db` resolves to the pods of the StatefulSet, and `db-0.db` to the first one.
apiVersion: v1
kind: Service
metadata:
  name: db
  namespace: shop
spec:
  clusterIP: None
  selector: {app: db}
  ports:
  - {name: db, port: 6380, targetPort: db}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
  namespace: shop
spec:
  serviceName: db
  replicas: 1 # the database keeps all orders in one pod
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      containers:
      - name: db
        image: coxswain/guestbook:3
        imagePullPolicy: Never # ./dev up builds this image; a registry's image of this name is untrusted
        command: [/app/store]
        ports:
        - {name: db, containerPort: 6380}
        readinessProbe:
          tcpSocket: {port: db}
          periodSeconds: 2
        resources:
          requests: {cpu: 10m, memory: 8Mi}
          limits: {memory: 64Mi}
        volumeMounts:
        - {name: data, mountPath: /data}
  # The pod db-0 gets the PersistentVolumeClaim data-db-0. It has no storageClassName, so it uses the default StorageClass.
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 100Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: shop
spec:
  selector: {app: web}
  ports:
  - {name: http, port: 80, targetPort: http}
---
# Browsers and curl resolve every name that ends in .localhost to this machine.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  namespace: shop
spec:
  rules:
  - host: shop.localhost
    http:
      paths:
      - path: /
        pathType: Prefix
        backend:
          service: {name: web, port: {name: http}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - name: web
        image: coxswain/guestbook:3
        imagePullPolicy: Never
        command: [/app/frontend]
        ports:
        - {name: http, containerPort: 8080}
        env:
        - {name: TITLE, value: Orders}
        - {name: STORE_SERVICE_HOST, value: db} # the name of the Service above
        - {name: STORE_SERVICE_PORT, value: "6380"}
        - name: POD_NAME
          valueFrom:
            fieldRef: {fieldPath: metadata.name}
        readinessProbe:
          httpGet: {path: /healthz, port: http}
          periodSeconds: 2
        resources:
          requests: {cpu: 10m, memory: 8Mi}
          limits: {memory: 64Mi}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
  namespace: shop
spec:
  schedule: "* * * * *" # every minute
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels: {app: report}
        spec:
          restartPolicy: Never
          containers:
          - name: report
            image: coxswain/guestbook:3
            imagePullPolicy: Never
            # The database answers with a line `OK` and the newest 20 orders. Without an answer, the job fails and is repeated.
            command:
            - sh
            - -c
            - |
              answer=$(echo LIST | nc -w 3 db 6380)
              [ -n "$answer" ] || { echo "the database does not answer"; exit 1; }
              echo "the newest orders:"
              echo "$answer" | tail -n +2
            resources:
              requests: {cpu: 10m, memory: 8Mi}
              limits: {memory: 64Mi}
