# shellcheck shell=bash
# The objects are made with kubectl for both programs.
prepare() { "$KUBECTL" "$@" >/dev/null; }
status() { prepare patch "$1" --subresource status --type merge -p "{\"status\": $2}"; }
uid() { "$KUBECTL" get "$1" -o 'jsonpath={.metadata.uid}'; }
prepare create -f "$FILES/describe/objects.yaml"
then='"2020-01-01T00:00:00Z"'
status pod/web-1 '{"phase": "Running", "hostIP": "192.0.2.1", "podIP": "10.1.0.1", "startTime": '"$then"',
  "conditions": [{"type": "Ready", "status": "False"}, {"type": "PodScheduled", "status": "True"}],
  "initContainerStatuses": [{"name": "setup", "image": "busybox", "imageID": "", "ready": true, "restartCount": 0, "state": {"running": {"startedAt": '"$then"'}}}],
  "containerStatuses": [{"name": "web", "image": "nginx", "imageID": "sha256:1", "containerID": "docker://1", "ready": false, "restartCount": 2,
    "state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": {"terminated": {"exitCode": 1, "reason": "Error", "message": "no disk"}}}]}'
status hpa/web '{"currentReplicas": 2, "desiredReplicas": 3, "conditions": [{"type": "AbleToScale", "status": "True", "reason": "Ready", "message": "yes"}],
  "currentMetrics": [{"type": "Resource", "resource": {"name": "cpu", "current": {"averageUtilization": 70, "averageValue": "175m"}}}]}'
status quota/quota '{"hard": {"count/widgets.example.com": "5"}, "used": {"count/widgets.example.com": "1"}}'
owner=$(uid deployment/web) pod=$(uid pod/web-2)
prepare create -f - <<END
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web-old, labels: {app: web}, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: $owner, controller: true}]}
spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: old}]}}}
---
{apiVersion: v1, kind: Event, metadata: {name: a}, involvedObject: {kind: Pod, namespace: describe, name: web-2, uid: $pod}, type: Warning,
 reason: BackOff, message: " second ", count: 3, source: {component: kubelet}, firstTimestamp: "2000-01-01T00:00:00Z", lastTimestamp: "2010-01-01T00:00:00Z"}
---
{apiVersion: v1, kind: Event, metadata: {name: b}, involvedObject: {kind: Pod, namespace: describe, name: web-2, uid: $pod}, type: Normal,
 reason: Scheduled, message: first, count: 1, firstTimestamp: "2000-01-01T00:00:00Z", lastTimestamp: "2000-01-01T00:00:00Z"}
END

# coxctl has the layout of kubectl 1.36. This removes the lines that differ in earlier versions, and what they do to the columns.
without() { grep -Ev "^ *($1)" | sed 's/ (not found)$//' | tr -s ' '; }
# kubectl 1.36 shows the events of several objects only on request.
describe() { k describe --show-events "$@"; }

describe pods web-
describe deployment,replicaset,statefulset,job,service,ingress,secret,pvc,rolebinding,hpa,pdb,quota,limitrange
describe pv/described clusterrole/described namespace/describe configmap/settings
describe lease any | sed 's/\(Resource Version: *\)[0-9]*/\1N/'
describe networkpolicy | sed 's/^Created on:.*/Created on:/'
describe node described | without Kube-Proxy | sed 's/%) [0-9ms]*s$/%) AGE/'
describe daemonset/agent cronjob/nightly serviceaccount/web | without 'Namespace|Time Zone|Mountable secrets|Tokens'
k describe pods -l tier=front --show-events=false --chunk-size 1 | tail -n 3
printf 'apiVersion: v1\nkind: Secret\nmetadata: {name: password}\n' | k describe -f -
k describe pod nothing 2>&1
k describe pods -l a=nothing 2>&1
prepare delete node/described pv/described clusterrole/described --wait=false
