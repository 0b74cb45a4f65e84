# shellcheck shell=bash
for folder in base production twice old; do k kustomize "$FILES/kustomize/$folder"; done

mkdir -p app/inner
printf '\xff\x00binary' >app/bytes
echo '{apiVersion: v1, kind: ServiceAccount, metadata: {name: one}}' | tee outside.yaml >app/one.yaml
ln -s ../outside.yaml app/link.yaml
echo 'resources: [..]' >app/inner/kustomization.yaml
while read -r text; do
  echo "$text" | tee app/kustomization.yaml
  k kustomize app
done <<'END'
resources: [../outside.yaml]
resources: [link.yaml]
resources: [inner]
resources: [one.yaml, one.yaml]
resource: [one.yaml]
{resources: [one.yaml], replicas: [{name: one, count: 1}]}
{resources: [one.yaml], patches: [{patch: "{apiVersion: v1, kind: ServiceAccount, metadata: {name: two}}"}]}
configMapGenerator: [{name: a, behavior: merge}]
configMapGenerator: [{name: a, literals: [a=1, a=2]}]
{secretGenerator: [{name: b}], configMapGenerator: [{name: a, files: [bytes]}], resources: [one.yaml], sortOptions: {order: fifo}}
END
echo 'resources: [link.yaml]' >app/kustomization.yaml
k kustomize app --load-restrictor LoadRestrictionsNone -o result.yaml
cat result.yaml

echo '{resources: [one.yaml], namePrefix: my-, configMapGenerator: [{name: a, literals: [a=b]}]}' >app/kustomization.yaml
k apply -k app
k label -k app a=b
k get -k app -o name
k apply -k app -f outside.yaml
k delete -k app
