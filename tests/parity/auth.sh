ns=auth  # kubectl cannot reconcile a Role whose file names no namespace
roles() {  # arguments: the verbs, the user, the role of the binding
  cat <<END
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: r, namespace: $ns, labels: {by: $2}},
 rules: [{apiGroups: ["", apps], resources: [pods, deployments/scale], verbs: [$1]},
         {apiGroups: [""], resources: [secrets], resourceNames: [a, b], verbs: [get]}]}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: skipped}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: b, namespace: $ns},
 roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: $3},
 subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: $2}]}
END
}
reconcile() { { echo ---; roles "$1" "$2" "$3"; } | k auth reconcile -f - "${@:4}" 2>&1; }
reconcile get ann r --dry-run=client
reconcile get ann r
reconcile get ann r
reconcile 'list, get' bob r
k auth can-i --list --as ann
k auth can-i list po --as ann
k --as ann auth can-i get deploy --subresource scale
k auth can-i get secrets/a --as ann -q
k auth can-i get secrets/c --as ann
k auth can-i get pods --as ann -A
k auth can-i get /metrics --as ann
k auth can-i '*' '*'
k auth can-i get
reconcile watch bob r --remove-extra-permissions --remove-extra-subjects
reconcile watch bob other
k get role/r rolebinding/b -o 'jsonpath={range .items[*]}{.metadata.labels} {.rules} {.subjects} {.roleRef.name}{"\n"}{end}'
ns=auth-new reconcile get ann r
k auth whoami --as ann --as-group a --as-group b --as-uid 7
k auth whoami --as ann -o 'jsonpath={.status.userInfo}{"\n"}'

k apply -f - <<END
apiVersion: v1
kind: Service
metadata: {name: dash, labels: {kubernetes.io/cluster-service: "true", kubernetes.io/name: Dashboard}}
spec: {ports: [{name: web, port: 443}]}
END
k cluster-info -n auth | sed '$d'  # the last line names the program
k cluster-info dump --namespaces default -o 'jsonpath={.kind} '
k cluster-info dump --output-directory dump
find dump -type f | sort
