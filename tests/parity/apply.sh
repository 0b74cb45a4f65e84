# shellcheck shell=bash
map() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, labels: {app: %s}%s}\ndata: {%s}\n---\n' "$1" "$2" "$4" "$3"; }
data='jsonpath={.data}{"\n"}'
mkdir -p files/below
map one a 'x: "1", z: "1"' ', finalizers: [a.io/a, a.io/b]' >files/one.yaml
{ map two a 'x: "1"'; map three b 'x: "1"'; } >files/below/more.yaml
k apply -f files --dry-run=client -o yaml
k apply -f files -R -l app=a
k apply -f files -R -o 'jsonpath={.kind} {.items[*].metadata.name}{"\n"}'
k apply -f files -l app=none 2>&1
map one a 'x: "2"' ', finalizers: [a.io/b]' >files/one.yaml
k apply -f files --dry-run=server
k diff -f files -R | sed -E 's|^(\S+ ([-uN ]*))\S*/(v1\S*).*|\1\3|'
KUBECTL_EXTERNAL_DIFF='diff -N -q' k diff -f files | sed -E 's|\S*/||g'
KUBECTL_EXTERNAL_DIFF=nothing k diff -f files
k diff -f files --odd
k apply -f files -o 'jsonpath={.data} {.metadata.finalizers}{"\n"}'
k diff -f files
k apply view-last-applied cm one
k apply view-last-applied -f files -o json
k patch cm one -p '{"data":{"x":"theirs"}}'
k apply -f files --overwrite=false
map one a 'x: "3"' >other.yaml
k apply set-last-applied -f other.yaml
k apply set-last-applied -f other.yaml
KUBE_EDITOR='sed -i s/"3"/"4"/' k apply edit-last-applied cm/one
k apply view-last-applied cm -l app=a

k apply -f files --prune
k diff -f files --prune -l app=a | grep '^-  name'
k apply -f files --prune -l app=a --dry-run=client -o name | sort
k apply -f files --prune --all --prune-allowlist core/v1/Secret
k apply -f files --prune -l app=a
k get cm one two three -o name

# The first server-side apply takes over the fields of the client-side one, and so removes z.
map ssa c 'x: "1", z: "1"' | k apply -f -
map ssa c 'x: "2"' | k apply --server-side -f - -o "$data"
map ssa c 'x: "3"' >ssa.yaml
k apply view-last-applied cm ssa
k apply --server-side --field-manager=other -f ssa.yaml 2>&1 | sed -n 1p
k diff --server-side --field-manager=other -f ssa.yaml
k diff --server-side -f ssa.yaml | grep '^[-+]  '
k apply --server-side --field-manager=other --force-conflicts -f ssa.yaml

secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nimmutable: %s\nstringData: {%s}\n' "$1" "$2"; }
secret false 'a: old, b: same, c: gone' | k apply -f -
secret false 'a: new, b: same, d: added' | k diff -f - | grep '^.  .: '
secret true 'a: old' | k apply -f -
secret true 'a: new' | k apply -f - 2>&1
secret true 'a: new' | k apply -f - --force
k get secret s -o "$data"
{ map odd c ''; echo 'odd: 1'; } | grep -v '^---' >odd.yaml
k apply -f odd.yaml 2>&1
k apply -f odd.yaml --validate=warn 2>&1

KUBE_EDITOR=true k edit cm ssa 2>&1
EDITOR='sed -i s/app:.c/app:\ d/' k edit cm ssa three --output-patch
KUBE_EDITOR='sed -i /^..-.a.io/d' k edit cm one -o 'yaml' | grep -c '^  finalizers'
TMPDIR=. KUBE_EDITOR='sed -i s/app:.d/app:\ _/' k edit cm ssa 2>&1 | tail -1
