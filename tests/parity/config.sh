# kubectl before 1.34 prints empty preferences.
view() { k config view "$@" | grep -v '^preferences: {}$'; }
mkdir sub
echo CA > sub/ca.crt; echo CERT > sub/a.crt; echo KEY > a.key
export KUBECONFIG=$PWD/sub/one
view
k config current-context
k config set-cluster lab --server https://lab:6443 --certificate-authority sub/ca.crt --tls-server-name api
k config set-cluster a.b --insecure-skip-tls-verify --proxy-url socks5://p:1
k config set-cluster bad --insecure-skip-tls-verify --certificate-authority sub/ca.crt
k config set-credentials ann --client-certificate sub/a.crt --client-key a.key
k config set-credentials bob --username bob --password secret
k config set-credentials bob --token secret
k config set-credentials sso --exec-command login --exec-api-version client.authentication.k8s.io/v1beta1 --exec-arg a,b --exec-arg=--c --exec-env A=1
k config set-credentials old --auth-provider oidc --auth-provider-arg a=1,b=2
k config set-context dev --cluster lab --user ann
k config use-context nothing
k config use dev
k config use-context dev
k config set-context --current --namespace shop
view
view --minify --flatten

export KUBECONFIG=$PWD/two
k config set-context other --cluster far --user bob
k config set-cluster far --certificate-authority sub/ca.crt --embed-certs
export KUBECONFIG=$PWD/missing:$PWD/sub/one:$PWD/two
k config get-contexts
k config get-contexts -o name other nothing
k config get-users
k config get-clusters | sort
k config set clusters.a.b.server https://ab
k config set clusters.far.insecure-skip-tls-verify maybe
k config set users.ann.client-key-data key --set-raw-bytes
k config unset users.ann.client-key
k config unset users.nothing
k config unset users.nothing.token
k config set-credentials sso --exec-env A- --exec-env B=2 --exec-provide-cluster-info
k config set-context dev --namespace ''
k config rename-context dev other
k config rename-context dev test
k config rename-context other prod
k config delete-user old
k config delete-context nothing
k config view --minify --context prod -o 'jsonpath={.current-context} {.clusters[0].cluster} {.users[0].user.token}{"\n"}'
k config unset current-context
k config set-cluster spare --server https://spare.example
k config delete-cluster spare
k config delete-cluster spare
view --raw --kubeconfig sub/one
view --kubeconfig two
ls . sub
