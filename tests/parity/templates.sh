# shellcheck shell=bash
show() { k label --local -f "$FILES/templates/object.yaml" a=b "$@"; }
show -o go-template-file="$FILES/templates/language.tmpl"
show -o template --template '{{.kind}}{{"\n"}}'
# kubectl also prints the object after such an error, so only the exit codes are compared.
show -o 'go-template={{.missing}}' --allow-missing-template-keys=false >/dev/null
for text in '{{.kind' '{{nothing}}' '{{.kind.deeper}}' '{{index .list 5}}' '{{eq .number "42"}}'; do
  show -o go-template="$text" >/dev/null
done

printf 'apiVersion: v1\nkind: Secret\nmetadata: {name: one}\nstringData: {password: secret}\n' >secret.yaml
k apply -f secret.yaml
k get secret one --template '{{.data.password | base64decode}}{{"\n"}}'
k get secrets -o go-template='{{.kind}}: {{range .items}}{{.kind}}/{{.metadata.name}}{{"\n"}}{{end}}'
