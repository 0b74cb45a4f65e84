# shellcheck shell=bash
k api-versions
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: one}\ndata: {a: b}\n' >one.yaml
k apply -f one.yaml
k get configmap one
k get configmap one -o name
k get configmap two
k delete -f one.yaml
