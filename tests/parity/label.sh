# shellcheck shell=bash
mkdir -p maps/more
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, labels: {app: %s}}\n---\n' one web two db >maps/a.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: three}\n' >maps/more/b.yaml
k apply -f maps -f maps/more >/dev/null
k label cm one tier=front
k label cm one tier=front
k label cm one tier=back 2>&1
k label cm/one cm/two tier=back --overwrite -o name
k label cm -l app=web tier- nothing-
k label -f maps -R all=yes --dry-run=server
k label --local -f maps/more/b.yaml a=b -o yaml
k label cm two 'bad key=x' 2>&1
k label cm two x=y --resource-version=1 2>&1
k label cm nothing x=y 2>&1
k label cm x=y 2>&1
k annotate cm --all note='a=b c'
k annotate cm one note=other 2>&1
k annotate cm one note- --dry-run=client -o 'jsonpath={.metadata.annotations.note}|{.metadata.labels}{"\n"}'
k label cm one --list
k get cm --show-labels
