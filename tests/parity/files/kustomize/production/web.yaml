apiVersion: apps/v1
kind: Deployment
metadata: {name: web, finalizers: [example.com/c, example.com/b]}
spec:
  strategy: {type: Recreate, rollingUpdate: {$patch: delete}}
  template:
    spec:
      tolerations: [{key: c}]
      imagePullSecrets: [{$patch: replace}, {name: password}]
      containers:
      - name: web
        env: [{name: THIRD, value: "4"}, {name: NEW, value: no}]
        ports: [{containerPort: 53, protocol: UDP, hostPort: 53}]
      - {name: added, image: nginx}
      - {name: gone, $patch: delete}
