# shellcheck shell=bash
pod() { printf 'apiVersion: v1\nkind: Pod\nmetadata: {name: %s, labels: {app: %s}}\nspec: {terminationGracePeriodSeconds: %s, containers: [{name: a, image: x}, {name: b, image: z}]}\n---\n' "$@"; }
{ pod one web 30; pod two db 4; pod three web 100; } >pods.yaml
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}\n---\napiVersion: apps/v1\nkind: ReplicaSet\nmetadata: {name: rs}
spec: {replicas: 2, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: x}]}}}\n' >more.yaml
k apply -f more.yaml -f pods.yaml >/dev/null
k get all --chunk-size=2 -o wide
k get po,rs --no-headers -L app
k get pods -A --field-selector metadata.namespace=get -l app=web --show-labels --show-kind
k get pods --sort-by=.spec.terminationGracePeriodSeconds
k get pods --server-print=false
k get rs rs --subresource=scale
k get rs.v1.apps/rs -o yaml
k get -f pods.yaml -l app=db -o name
k get jobs 2>&1
k get jobs -o json
k get pod nothing -o json --ignore-not-found
k get pod one nothing -o name
k get pod one -A
k get pods -o 'jsonpath={range .items[::2]}{.metadata.name}{"\t"}{.spec.containers[?(@.name!="a")].image}{"\n"}{end}'
k get pods -o "jsonpath={range .items[-2:]}{.metadata['name','labels']} {..containers[1,0].image}{'\n'}{end}"
k get pods -o 'jsonpath-as-json={.items[?(@.spec.terminationGracePeriodSeconds>=30)].metadata.name}'
k get pod one -o jsonpath --template='{.nothing}' --allow-missing-template-keys=false
printf 'NAME  LABELS IMAGES\nmetadata.name .metadata.labels .spec.containers[*].image\n' >columns
k get pods -o custom-columns-file=columns --sort-by=.metadata.labels.app -l 'app in (db)'
k get --raw /readyz
k get --raw /api/v1/namespaces/nothing 2>&1
k api-resources --api-group=apps -o wide
k api-resources --namespaced=false --verbs=list,delete -o name
k api-resources --categories=all --sort-by=kind --no-headers
k explain deploy.spec.strategy
k explain pods.spec.dnsPolicy
k explain poddisruptionbudgets --recursive
k version -o json | sed -n '/serverVersion/,$p' | grep gitVersion
