# shellcheck shell=bash
owner='ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]'
pod() { printf 'apiVersion: v1\nkind: Pod\nmetadata: {%s}\nspec: {nodeName: drained, containers: [{name: c, image: x}]}\n---\n' "$1"; }
openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -subj /CN=ann -out request 2>/dev/null
{
  printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}\n---\n'
  printf 'apiVersion: v1\nkind: Node\nmetadata: {name: %s, labels: {test: nodes}}\n---\n' drained other
  printf 'apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: agent}
spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: x}]}}}\n---\n'
  pod "name: agent-1, labels: {a: b}, $owner"
  pod "name: alone"
  printf 'apiVersion: certificates.k8s.io/v1\nkind: CertificateSigningRequest\nmetadata: {name: %s}
spec: {signerName: example.com/a, usages: [client auth], request: %s}\n---\n' ann "$(base64 -w0 request)" bob "$(base64 -w0 request)"
} >all.yaml
k apply -f all.yaml >/dev/null
k cordon other
k cordon -l test=nodes --dry-run=server
k uncordon node/other
k taint nodes drained other a=b:NoSchedule c:NoExecute
k taint node other a=c:NoSchedule 2>&1
k taint node other a=c:NoSchedule --overwrite
k taint node -l test=nodes c-
k taint node other c:NoExecute- 2>&1
k taint node other a:Never
k drain drained --pod-selector a=b
k drain drained --ignore-daemonsets
k drain drained --ignore-daemonsets --force --dry-run=server
k drain drained --ignore-daemonsets --force --grace-period=0
k get nodes drained other -o 'jsonpath={range .items[*]}{.spec}{"\n"}{end}'
k certificate approve ann
k certificate deny csr/bob -o name
k certificate deny ann 2>&1
k get pods,csr
k delete -f all.yaml --force >/dev/null
