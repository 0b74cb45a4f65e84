# shellcheck shell=bash
# kubectl rewrites the command that it records, so only the verb is compared.
cause() { "$KUBECTL" get "$1" -o 'jsonpath={.metadata.annotations.kubernetes\.io/change-cause}{"\n"}' | cut -d' ' -f2; }
"$KUBECTL" create deployment web --image=x --dry-run=client -o yaml >web.yaml
k create -f web.yaml --record && cause deploy/web
k set image deploy/web x=y --record && cause deploy/web
k label deploy/web a=b && cause deploy/web
k label deploy/web a=c --overwrite --record && cause deploy/web
k scale deploy/web --replicas=2 --record && cause deploy/web
k patch deploy/web --type=json -p '[{op: add, path: /spec/paused, value: true}]' --record && cause deploy/web
k annotate deploy/web a=b --record && cause deploy/web
KUBE_EDITOR='sed -i s/a:.c/a:\ d/' k edit deploy/web --record && cause deploy/web
k set resources deploy/web --limits=cpu=1 --record && cause deploy/web
k apply -f web.yaml --record && cause deploy/web
KUBE_EDITOR='sed -i s/replicas:.1/replicas:\ 4/' k apply edit-last-applied deploy/web --record
"$KUBECTL" apply view-last-applied deploy/web | grep -c 'replicas: 4\|change-cause'
k expose deploy/web --port=80 --record && cause service/web
k autoscale deploy/web --max=3 --record && cause hpa/web

printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata: {a: old}\n---\n' one two >maps.yaml
KUBE_EDITOR=true k create -f maps.yaml --edit 2>&1
KUBE_EDITOR='sed -i -e s/a:.old/a:\ new/ -e s/name:.two/name:\ three/' k create -f maps.yaml --edit
k get cm one three -o 'jsonpath={.items[*].data.a}{"\n"}'
