# shellcheck shell=bash
dry() { k "$1" --dry-run=client -o yaml "${@:2}"; }
show() { k get "$1" -o "jsonpath=$2{'\n'}"; }
mkdir -p conf/below; echo 'a <b>' > conf/a.txt; printf '\xff\x00' > conf/b.bin; ln -s a.txt conf/link
printf '\xef\xbb\xbf# comment\n  A="1" \r\n\nTZ\nB=x=y\n' > vars.env
openssl req -x509 -newkey ed25519 -nodes -subj /CN=a -keyout a.key -out a.crt 2>/dev/null; openssl genpkey -algorithm ed25519 -out b.key

dry create ns shop -n other
dry create cm web --from-file=conf,c=conf/a.txt --from-literal=x=1,2 --from-literal=e= --append-hash -n other
dry create configmap web --from-env-file=vars.env
dry create configmap web --from-literal=a=1 --from-literal=a=2
dry create configmap web --from-file=k=conf
dry create secret generic db --from-file=conf/b.bin --from-literal=a=b --type=x/y --append-hash
dry create secret docker-registry pull --docker-username='a&b' --docker-password=p --docker-email=a@b.c --append-hash
dry create secret docker-registry pull --from-file=conf/a.txt
k create secret tls pair --cert=a.crt --key=a.key -o 'jsonpath={.type}{"\n"}'
show secret/pair '{.data.tls\.key}' | base64 -d | cmp - a.key
dry create secret tls pair --cert=a.crt --key=b.key
dry create deploy web --image=example.com:5000/a/nginx:1,redis@sha256:0 -r 0 --port=80
dry create cj clock --image=busybox --schedule='* * * * *' -- date -u
dry create job once --image=busybox -- sh -c ''
dry create svc nodeport web --tcp=80:http --node-port=30080
dry create service clusterip web --clusterip=None
dry create service loadbalancer web --tcp=80,443:8443
dry create service externalname db --external-name=db.example.com
dry create service clusterip web --tcp=80:99999
dry create role r --verb=get,list,get --resource=po,deploy/scale,rs.apps,ing,'*.batch' --resource-name=a
dry create role r --verb=get --resource=nothing
dry create clusterrole r --verb=impersonate --resource=users,userextras.authentication.k8s.io/scopes
dry create clusterrole r --verb=bind --resource=pods
dry create clusterrole r --verb=get --resource='*' --non-resource-url='/logs/*'
dry create clusterrole r --aggregation-rule=a=b,c=d
dry create rolebinding b --role=r --user=ann --group=a,b --serviceaccount=x:y
dry create clusterrolebinding b --clusterrole=view --serviceaccount=y
dry create quota q --hard=cpu=0.5,memory=1024Mi --scopes=BestEffort
dry create pc urgent --value=-5 --global-default --description=d
dry create pdb web --selector='app=web,tier in (b,a),!x' --max-unavailable=10%
dry create pdb web --selector=app=web --min-available=0
dry create ing shop --class=c --annotation=a=b=c --default-backend=d:http --rule='a.com/*=a:80,tls=s' --rule=a.com/x=b:web \
  --rule=b.com/=a:80,tls=s --rule=c.com/=a:80,tls --rule=/y=a:80
dry create ingress shop --rule=a.com=a:80

k create --dry-run=server sa default
k create serviceaccount default
k create sa default 2>&1
k create token default --audience=a --duration=20m | cut -d. -f2 | base64 -d 2>/dev/null | grep -o '"aud":[^]]*'
k create token default --duration=20m -o 'jsonpath={.spec.expirationSeconds}{"\n"}'
k create token missing 2>&1
k create cronjob clock --image=busybox --schedule='* * * * *'
k create job now --from=cj/clock -o 'jsonpath={.metadata.annotations} {.metadata.ownerReferences} {.spec.template.spec.containers}{"\n"}'
cat > maps.yaml <<END
apiVersion: v1
kind: ConfigMap
metadata: {name: one, labels: {a: b}}
---
apiVersion: v1
kind: ConfigMap
metadata: {generateName: two-}
END
k create -f maps.yaml -l a=b --save-config
show cm/one '{.metadata.annotations} {.metadata.managedFields[*].manager}'
k create -f maps.yaml 2>errors | sed 's/two-...../two-X/'; cat errors
echo '{"metadata": {"name": "raw"}}' | k create --raw /api/v1/namespaces/create/configmaps -f - | grep -o '"name":"raw"'

dry run web --image=nginx --env=A=1,2 --env=B= --port=80 -l a=b,c=d --annotations=x=y --privileged --image-pull-policy=Never -- -g x
dry run sh --image=busybox -it --attach=false --restart=Never --command sh --overrides='{"spec":{"hostPID":true}}'
dry run sh --image=busybox --override-type=strategic --overrides='{"spec":{"containers":[{"name":"sh","workingDir":"/"}]}}'
k run sh --image=busybox --rm
k run sh --image=Bad//image
k run one --image=nginx --port=80 --expose
show svc/one '{.metadata.labels} {.spec.selector} {.spec.ports}'

k create -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: dns, labels: {team: a}}
spec:
  selector: {matchLabels: {app: dns}}
  template:
    metadata: {labels: {app: dns}}
    spec: {containers: [{name: a, image: a, ports: [{containerPort: 53}, {containerPort: 53, protocol: UDP}, {containerPort: 80}]}]}
END
dry expose deploy dns
dry expose deploy/dns --port=80 --target-port=web --name=x -l c=d --type=LoadBalancer --load-balancer-ip=1.2.3.4 --external-ip=1.2.3.5 \
  --session-affinity=ClientIP --protocol=SCTP
dry expose svc/one --name=two --selector=a=b --cluster-ip=None
k expose pod/one --name=two
k expose cj/clock --port=80
k autoscale deploy dns --min=2 --max=5 --cpu-percent=70
show hpa/dns '{.spec}'
k autoscale deploy dns --max=5 --dry-run=client
k autoscale pod one --max=5
