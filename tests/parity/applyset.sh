# shellcheck shell=bash
# kubectl has --applyset only with this variable.
export KUBECTL_APPLYSET=true
for name in a b; do echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"'$name'"}}' >$name.json; done
k apply -n applyset -f a.json --applyset=shop
k apply -n applyset -f a.json --applyset=shop --prune -l a=b
k apply -n applyset -f a.json --applyset=shop --prune --all
k apply -n applyset -f a.json -f b.json --applyset=shop --prune
k get configmaps --show-labels -l applyset.kubernetes.io/part-of
k apply -n applyset -f a.json --applyset=shop --prune --dry-run=server
k apply -n applyset -f a.json --applyset=shop --prune
k get configmaps -o name
k get secret shop -o 'jsonpath={.metadata.labels}'
