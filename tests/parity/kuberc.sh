# shellcheck shell=bash
# Aliases and default flags. This needs kubectl 1.36.
"$KUBECTL" kuberc set --help 2>/dev/null | grep -q command=cloud || { echo NEEDS A NEWER KUBECTL && exit; }
k kuberc set --section aliases --name maps --command get --prependarg configmaps --option output=name
k kuberc view
k kuberc set --section aliases --name make --command 'create configmap' --appendarg --from-literal=a=b --option dry-run=client
k kuberc set --section defaults --command get --option --output=jsonpath={.data}
k kuberc set --section defaults --command get --option output=yaml
k kuberc set --section defaults --command label --name x
k kuberc set --section aliases --name maps --command get --option no-headers=true --option output=name --overwrite
k kuberc set --section credentialplugin --policy Allowlist --allowlist-entry command=a,command=/b
k kuberc view -o yaml
cat ~/.kube/kuberc
k make one
k make two --dry-run=none
k maps
k maps two -o jsonpath='{.kind}'
k get configmap two
k get configmap two -oname
KUBERC=off k get configmap two
KUBERC=off k maps
k get configmap two --kuberc missing
