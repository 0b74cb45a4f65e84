# shellcheck shell=bash
workload() {  # arguments: the kind, the name, the image, more metadata, more labels
  cat <<END
---
apiVersion: apps/v1
kind: $1
metadata: {name: $2, labels: {app: web}, $4}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web, $5}}
    spec: {initContainers: [{name: init, image: init}], containers: [{name: web, image: $3}, {name: web-log, image: log}]}
END
}
containers() { k get "$1" -o "jsonpath={range .spec.template.spec['initContainers','containers'][*]}{.name} {.$2}{'\n'}{end}"; }
{ workload Deployment web v3; workload StatefulSet db v2; workload DaemonSet agent v2; } | k create -f -

# There are no controllers, so this script writes the status and the revisions.
status() {
  "$PROGRAM" patch "$1" --subresource=status --type=merge -p "{\"status\": {\"observedGeneration\": 1, $2}}" >/dev/null
  k rollout status "$1" --watch=false 2>&1
}
k rollout status deploy,sts,ds -l app=web --watch=false
status deploy/web '"replicas": 2'
status deploy/web '"updatedReplicas": 1'
status deploy/web '"replicas": 1'
k rollout status deploy/web --timeout=1s 2>&1
status deploy/web '"readyReplicas": 1, "availableReplicas": 1'
status deploy/web '"conditions": [{"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded"}]'
status sts/db '"replicas": 1'
status sts/db '"readyReplicas": 1'
status sts/db '"updatedReplicas": 1'
status ds/agent '"desiredNumberScheduled": 2, "updatedNumberScheduled": 1'
status ds/agent '"updatedNumberScheduled": 2, "numberAvailable": 1'

k rollout undo deploy/web
owner() { echo "ownerReferences: [{apiVersion: apps/v1, kind: $1, name: $2, controller: true, uid: $("$PROGRAM" get "$1" "$2" -o 'jsonpath={.metadata.uid}')}]"; }
web=$(owner Deployment web) db=$(owner StatefulSet db)
for n in 1 2 3; do
  workload ReplicaSet web-$n v$n "$web, annotations: {deployment.kubernetes.io/revision: '$n', kubernetes.io/change-cause: step $n}" "pod-template-hash: h$n"
  cat <<END
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: db-$n, labels: {app: web}, $db}
revision: $n
data: {spec: {template: {\$patch: replace, metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: old$n}]}}}}
END
done | k create -f -
k rollout history deploy/web sts/db ds/agent
k rollout history deploy/web --revision=2
k rollout history deploy/web -o name
k rollout history sts/db --revision=1 -o 'jsonpath={.kind} {..image}{"\n"}'
k rollout undo deploy/web --to-revision=3
k rollout undo deploy/web --to-revision=9 2>&1
k rollout undo sts/db --dry-run=client
k rollout undo deploy/web sts/db
k get deploy/web sts/db -o 'jsonpath={range .items[*]}{.metadata.annotations} {.spec.template.metadata.labels} {.spec.template.spec.containers[*].image}{"\n"}{end}'
k rollout pause deploy/web
k rollout pause deploy/web 2>&1
k rollout restart deploy/web 2>&1
k rollout resume deploy
k rollout restart ds/agent -o 'jsonpath={.spec.template.metadata.annotations}{"\n"}'

k set image deploy/web web=v4 init=v5
k set image deploy/web web=v4
k set image deploy/web nothing=v4
k set image ds -l app=web '*=v6' --dry-run=client -o 'jsonpath={..image}{"\n"}'
containers deploy/web image
k set resources deploy web -c 'web*' --limits=cpu=0.5,memory=1Gi --requests=cpu=100m
containers deploy/web resources
k create secret generic db --from-literal=pass.word=x --from-literal=b=c
printf 'C=3 # comment\nno variable\n' | k set env deploy/web A=1 B= -e -
k set env deploy/web -c web A- B=2 --from=secret/db --keys=pass.word --prefix=P_ 2>&1
k set env deploy/web C=4 --overwrite=false
k set env deploy/web --list
k set env deploy/web --list --resolve -c web
workload Deployment local v1 | k set sa --local -f - builder -o 'jsonpath={.spec.template.spec.serviceAccountName}{"\n"}'
k create service clusterip web --tcp=80
k set selector svc/web a=b,c=d -o 'jsonpath={.spec.selector}{"\n"}'
k set selector svc/web 'a in (b)'
k create rolebinding b --clusterrole=view --user=bob
k set subject rolebinding b --user=cy --user=bob --user=ann --group=g --serviceaccount=:builder -o 'jsonpath={.subjects}{"\n"}'
