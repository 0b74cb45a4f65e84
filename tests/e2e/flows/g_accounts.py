"""Tests the tokens that a real kubelet mounts: what they prove, who accepts them, and when they end."""
import base64
import json

from cluster import check, wait_until
from flows.manifests import namespace, pod

NS = "accounts"
N = ["-n", NS]
MOUNTED = "/var/run/secrets/kubernetes.io/serviceaccount"
ACCOUNT = f"""
apiVersion: v1
kind: ServiceAccount
metadata: {{name: robot, namespace: {NS}}}
automountServiceAccountToken: false
"""
WITHOUT_TOKEN = """  terminationGracePeriodSeconds: 1
  serviceAccountName: robot
  containers: [{name: main, image: "coxswain/e2e:1"}]
"""
WITH_TOKENS = """  terminationGracePeriodSeconds: 1
  serviceAccountName: robot
  automountServiceAccountToken: true
  securityContext: {runAsUser: 1000}
  containers: [{name: main, image: "coxswain/e2e:1", command: [sleep, "1000"], volumeMounts: [{name: vault, mountPath: /vault}]}]
  volumes: [{name: vault, projected: {sources: [{serviceAccountToken: {path: token, audience: vault, expirationSeconds: 600}}]}}]
"""


def in_pod(c, *command):
    return c.kubectl("exec", "with", *N, "--", *command)


def review(c, token, *audiences):
    body = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": token, "audiences": audiences}}
    return json.loads(c.api("POST", "/apis/authentication.k8s.io/v1/tokenreviews", json.dumps(body))[1])["status"]


def claims_of(token):
    return json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))


def test_the_pod_overrules_its_account_about_the_token(c):
    c.apply("---\n".join([namespace(NS), ACCOUNT, pod("with", NS, WITH_TOKENS), pod("without", NS, WITHOUT_TOKEN)]))
    c.wait_ready(NS, None, 2)
    check(sorted(in_pod(c, "ls", MOUNTED).split()) == ["ca.crt", "namespace", "token"], "the pod that asks for a token has it")
    missing = c.kubectl("exec", "without", *N, "--", "ls", MOUNTED, ok=False)
    check("No such file" in missing.stderr, f"the other pod has none: {missing}")


def test_a_review_names_the_pod_and_its_node(c):
    user, holder = review(c, in_pod(c, "cat", f"{MOUNTED}/token"))["user"], c.get("pod", "with", *N)
    check(user["username"] == f"system:serviceaccount:{NS}:robot" and f"system:serviceaccounts:{NS}" in user["groups"], str(user))
    for key, value in {"pod-name": "with", "pod-uid": holder["metadata"]["uid"], "node-name": holder["spec"]["nodeName"]}.items():
        check(user["extra"][f"authentication.kubernetes.io/{key}"] == [value], f"{key} in {user}")


def test_a_projected_token_has_its_audience_lifetime_and_owner(c):
    token = in_pod(c, "cat", "/vault/token")
    check(review(c, token, "vault").get("authenticated"), "its audience accepts it")
    check(not review(c, token).get("authenticated"), "the API does not accept it")
    check(claims_of(token)["exp"] - claims_of(token)["iat"] == 600, str(claims_of(token)))
    check(in_pod(c, "ls", "-lnL", "/vault/token").split()[:3] == ["-rw-------", "1", "1000"], "only the pod's user can read it")


def test_a_pod_can_discover_the_issuer_of_its_token(c):
    token = in_pod(c, "cat", f"{MOUNTED}/token")

    def ask(path):
        return json.loads(c.curl(c.plane.urls()[0] + path, "--cacert", c.home / "pki/ca.crt", "-H", f"Authorization: Bearer {token}", timeout=10))
    check(ask("/.well-known/openid-configuration")["issuer"] == claims_of(token)["iss"], "the issuer is that of the token")
    key = json.loads(base64.urlsafe_b64decode(token.split(".")[0] + "=="))["kid"]
    check(key in [published["kid"] for published in ask("/openid/v1/jwks")["keys"]], "the key of the token is published")


def test_the_token_ends_with_its_pod(c):
    token = in_pod(c, "cat", f"{MOUNTED}/token")
    c.kubectl("delete", "pod", "with", *N)
    wait_until("the token is refused", 5, lambda: not review(c, token).get("authenticated"))
