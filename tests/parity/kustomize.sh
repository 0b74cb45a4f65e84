# shellcheck shell=bash
for folder in base production twice old operator; do k kustomize "$FILES/kustomize/$folder"; done

mkdir -p app/inner
printf '\xff\x00binary' >app/bytes
echo '{apiVersion: v1, kind: ServiceAccount, metadata: {name: one}}' | tee outside.yaml >app/one.yaml
ln -s ../outside.yaml app/link.yaml
echo 'resources: [..]' >app/inner/kustomization.yaml
echo '{apiVersion: v1, kind: Pod, metadata: {name: pod}, spec: {hostname: a, volumes: [{configMap: {name: a}}]}}' >app/pod.yaml
echo '{nameReference: [{version: v1, kind: ConfigMap, fieldSpecs: [{version: v1, kind: Pod, path: spec/volumes/configMap/name}]}],
       namePrefix: [{path: spec/hostname}, {kind: Pod, path: spec/hostname}]}' >app/again.yaml
while read -r text; do
  echo "$text" | tee app/kustomization.yaml
  k kustomize app
done <<'END'
resources: [../outside.yaml]
resources: [link.yaml]
resources: [inner]
resources: [one.yaml, one.yaml]
resource: [one.yaml]
{resources: [one.yaml], configMapGenerator: [{name: a}], labels: [{pairs: {a: b}, fields: [{kind: ConfigMap, path: metadata/labels, create: true}]}]}
{resources: [pod.yaml], configMapGenerator: [{name: a}, {name: p-a}], generatorOptions: {disableNameSuffixHash: true}, namePrefix: p-, configurations: [again.yaml]}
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

# Bases in a Git repository, and files on a web server.
git init -q -b main repository
cp -r "$FILES/kustomize/." repository/
mkdir repository/escape repository/with-sibling
echo 'resources: [../../../app]' >repository/escape/kustomization.yaml
echo '{resources: [../base], namePrefix: one-}' >repository/with-sibling/kustomization.yaml
commit() { git -C repository add . && git -C repository -c user.name=a -c user.email=a@example.com commit -qm "$1" && git -C repository tag "$1"; }
commit v1
echo '{resources: [../base], namePrefix: two-}' >repository/with-sibling/kustomization.yaml
commit v2
mkdir temporary
export TMPDIR=$PWD/temporary
for rest in '//with-sibling?ref=v1' //with-sibling '//base?ref=none' //none //escape //../app; do
  k kustomize "file://$PWD/repository$rest"
done
exec 4< <(exec python3 -u -m http.server --bind 127.0.0.1 0 2>/dev/null)
server=$!
read -r _ _ _ _ _ port _ <&4
echo "{resources: ['file://$PWD/repository//base?ref=v1', 'http://127.0.0.1:$port/outside.yaml'],
       components: ['file://$PWD/repository//monitoring'], nameSuffix: -here}" >app/kustomization.yaml
k kustomize app
echo "resources: ['http://127.0.0.1:$port/none.yaml']" >app/kustomization.yaml
k kustomize app
kill "$server"
ls temporary
