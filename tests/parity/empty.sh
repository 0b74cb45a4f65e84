# shellcheck shell=bash
# A pipeline whose first command finds nothing, and the forms of JSONPath in the documentation of Kubernetes.
"$KUBECTL" create configmap kept --from-literal=a=b >/dev/null
"$KUBECTL" get configmaps -l x=y -o json >list.json
mkdir folder
for file in list.json /dev/null folder; do
  for verb in delete 'delete --ignore-not-found' get 'get -o name' replace 'label a=b' 'annotate a=b' diff create apply 'apply --prune --all' \
    'patch -p {}' 'autoscale --max 3' 'scale --replicas 1'; do
    # shellcheck disable=SC2086
    k $verb -f $file
  done
done
k replace --force -f list.json >/dev/null  # kubectl 1.32 also prints a line
k get configmaps -o "jsonpath={.items[*]['metadata.name', 'data.a']} {.items[].metadata.name} {['items'][0]['metadata.labels']}"
k get configmaps -l x=y -o 'jsonpath={.items[].metadata.name}' >/dev/null
k get configmaps --sort-by=.data.missing
