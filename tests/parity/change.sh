# shellcheck shell=bash
cat >web.yaml <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {a: b}}
  template:
    metadata: {labels: {a: b}}
    spec: {containers: [{name: a, image: x}, {name: b, image: x}]}
END
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, labels: {a: b}}\n---\n' one two three >maps.yaml
k apply -f web.yaml -f maps.yaml >/dev/null
images='jsonpath={.spec.template.spec.containers[*].image}{"\n"}'
patch='{"spec":{"template":{"spec":{"containers":[{"name":"b","image":"z"}]}}}}'
k patch deploy web -p "$patch"
k patch deploy web -p "$patch"
k patch --local -f web.yaml -p "$patch" -o "$images"
k patch deploy web --type=json -p '[{op: remove, path: /spec/template/spec/containers/0}]' --dry-run=client -o "$images"
k patch deploy web --type=merge -p 'spec: {replicas: -1, minReadySeconds: -1}' 2>&1
k patch cm one --type=merge -p '{"odd": 1}' 2>&1
k patch deploy web --subresource=status --type=merge -p '{"status":{"observedGeneration":2,"conditions":[{"type":"Available","status":"True"}]}}'
k wait deploy/web --for=condition=available
k wait deploy --all --for=condition=Available=false --timeout=0
k wait -f maps.yaml --for='jsonpath={.metadata.labels.a}=b' -o name
k wait cm -l a=c --for=condition=Ready 2>&1
k wait cm nothing --for=delete
k wait cm nothing --for=condition=Ready 2>&1
k scale deploy web --replicas=3 --current-replicas=2 2>&1
k scale -f web.yaml --replicas=3 --current-replicas=1
k scale deploy --all --replicas=5 --dry-run=server
k get deploy web --show-managed-fields -o 'jsonpath={.spec.replicas} {.metadata.managedFields[?(@.subresource)].manager}{"\n"}' | tr ' ' '\n' | sort
k replace -f web.yaml --save-config -o 'jsonpath={.spec.replicas} {.metadata.annotations}{"\n"}'
sed 's/^spec:/spec:\n  odd: 1/' web.yaml >odd.yaml
k replace -f odd.yaml 2>&1
k replace -f odd.yaml --validate=warn --dry-run=server 2>&1
k replace --force -f maps.yaml
k delete cm one --dry-run=client
k delete cm -A -l a=b --field-selector metadata.namespace=change --dry-run=server -o name
echo n | k delete cm two -i | sed "s|(y/.)||"
k delete cm two --force 2>&1
k delete cm nothing 2>&1
k delete -f maps.yaml --ignore-not-found
k delete cm -l a=b
k delete deploy web --cascade=foreground --timeout=100ms
