# shellcheck shell=bash
# kustomize with Helm charts. tests/with-kubernetes puts Helm beside kubectl.
helm=$(dirname "$KUBECTL")/helm
[ -x "$helm" ] || { echo "NEEDS A NEWER KUBECTL" && exit; }
mkdir -p app/charts/web/{templates,crds}
echo '{apiVersion: v2, name: web, version: 1.0.0}' >app/charts/web/Chart.yaml
echo '{a: chart, b: chart, c: chart, d: chart}' >app/charts/web/values.yaml
echo '{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a.b.c}}' >app/charts/web/crds/a.yaml
cat >app/charts/web/templates/map.yaml <<'END'
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
data:
  values: {{ .Values.a }} {{ .Values.b }} {{ .Values.c }} {{ .Values.d }}
  cluster: {{ .Capabilities.KubeVersion }} {{ .Capabilities.APIVersions.Has "x/v1" }}
END
echo '{a: file, b: file}' >app/values.yaml
echo '{c: more}' >app/more.yaml
render() {
  echo "{namePrefix: my-, helmCharts: [{name: web, releaseName: r, $1}]}" >app/kustomization.yaml
  k kustomize app --enable-helm --helm-command "$helm" "${@:2}"
}
for merge in override merge replace; do
  render "valuesFile: values.yaml, valuesInline: {b: inline, c: inline}, valuesMerge: $merge"
  render "valuesInline: {b: inline}, additionalValuesFiles: [more.yaml], valuesMerge: $merge"
done
render 'namespace: shop, includeCRDs: true, kubeVersion: 1.30.1, apiVersions: [x/v1]'
render 'kubeVersion: 1.30.1' --helm-kube-version 1.31.0 --helm-api-versions x/v1
render 'skipTests: true' --helm-kube-version 1.31.0
k kustomize app
render 'valuesFile: ../outside.yaml'
cp -r app/charts outside
echo '{helmGlobals: {chartHome: ../outside}, helmCharts: [{name: web, releaseName: r}]}' >app/kustomization.yaml
k kustomize app --enable-helm --helm-command "$helm"

# A chart in a repository is downloaded once.
"$helm" package app/charts/web >/dev/null
exec 4< <(exec python3 -u -m http.server --bind 127.0.0.1 0 2>/dev/null)
server=$!
read -r _ _ _ _ _ port _ <&4
"$helm" repo index .
render "repo: 'http://127.0.0.1:$port', version: 1.0.0"
kill "$server"
render "repo: 'http://127.0.0.1:$port', version: 1.0.0"
ls app/charts/*
