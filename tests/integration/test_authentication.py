"""Static tokens, and tokens of OpenID Connect issuers. The program openssl signs the tokens."""
import contextlib
import hashlib
import socket

from backends import *


def encoded(value):
    return base64.urlsafe_b64encode(value if isinstance(value, bytes) else json.dumps(value).encode()).rstrip(b"=").decode()


def openssl(*words, text=None):
    return subprocess.run(["openssl", *words], input=text, check=True, capture_output=True).stdout


class Key:
    def __init__(self, s, name, curve=None):
        self.path, self.name, self.size = s.home / name, name, curve and (curve + 7) // 8
        openssl("genpkey", "-out", self.path, "-algorithm", *(["EC", "-pkeyopt", f"ec_paramgen_curve:P-{curve}"] if curve else ["RSA"]))
        der = openssl("pkey", "-in", self.path, "-pubout", "-outform", "DER")
        self.public = {"kid": name, "kty": "RSA", "n": encoded(der[-261:-5]), "e": "AQAB"}
        if curve:
            self.public = {"kid": name, "kty": "EC", "crv": f"P-{curve}", "x": encoded(der[-2 * self.size:-self.size]), "y": encoded(der[-self.size:])}

    def sign(self, algorithm, claims):
        text = encoded({"alg": algorithm, "kid": self.name}) + "." + encoded(claims)
        padding = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"] if algorithm[0] == "P" else []
        signature = openssl("dgst", f"-sha{algorithm[2:]}", *padding, "-sign", self.path, text=text.encode())
        if self.size:
            numbers = openssl("asn1parse", "-inform", "DER", text=signature).splitlines()[1:]
            signature = b"".join(int(line.rpartition(b":")[2], 16).to_bytes(self.size, "big") for line in numbers)
        return text + "." + encoded(signature)


class Issuer:
    def __init__(self, s, name="rsa"):
        self.keys, self.downloads, self.ca = [Key(s, name)], 0, (s.data / "pki/ca.crt").read_text()
        self.url = f"https://127.0.0.1:{Backend(self.serve, certificate=issue(s, '/CN=issuer')).port}/realm"

    def serve(self, request):
        self.downloads += 1
        request.reply({"/realm/.well-known/openid-configuration": {"issuer": self.url, "jwks_uri": f"{self.url}/keys"},
                       "/realm/keys": {"keys": [key.public for key in self.keys]}}[request.path])

    def token(self, algorithm="RS256", key=None, **claims):
        claims = {"iss": self.url, "aud": "cluster", "sub": "jane", "exp": int(time.time()) + 600, **claims}
        return (key or self.keys[0]).sign(algorithm, {name: value for name, value in claims.items() if value is not None})

    def entry(self, **more):
        return {"issuer": {"url": self.url, "audiences": ["cluster"], "certificateAuthority": self.ca},
                "claimMappings": {"username": {"claim": "sub", "prefix": "oidc:"}}, **more}


def configure(s, *entries):
    (s.home / "config").write_text(json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthenticationConfiguration", "jwt": entries}))
    return "--authentication-config", s.home / "config"


def who(s, token):
    """Returns the user of the token, or None. Like client-go, it repeats the request after a 429."""
    for _ in range(600):
        answer = s.call("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {}, {"Authorization": f"Bearer {token}"}, s.tls(None))
        if answer.status != 429:
            break
        time.sleep(0.05)
    check(answer.status in (201, 401), answer.body)
    return answer.json()["status"]["userInfo"] if answer.status == 201 else None


def test_static_tokens_can_be_revoked_without_a_restart(s):
    (s.home / "tokens").write_text('canary-1,jane,7,"a,b"\r\ncanary-2,bob,\n')
    restart_with(s, "--token-auth-file", s.home / "tokens")
    equal(who(s, "canary-1"), {"username": "jane", "uid": "7", "groups": ["a", "b", "system:authenticated"]}, "the user")
    equal(who(s, "canary-"), None, "a part of a token")
    for audiences in ([], ["vault"]):
        review = created(s, "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": "canary-2", "audiences": audiences}})
        equal(review["status"].get("authenticated", False), not audiences, f"the token is valid for {audiences}")
    (s.home / "tokens").write_text("canary-2,bob,\n")
    wait_until("the token is revoked", 30, lambda: not who(s, "canary-1") and who(s, "canary-2"), 0.1)
    with open(s.home / "tokens", "a") as file:
        file.write("canary-3\n")
    wait_until("the mistake is logged", 30, lambda: "line 2" in s.log.read_text(), 0.1)
    check(who(s, "canary-2") and "canary" not in s.log.read_text(), "the valid tokens stay, and are not logged")


def test_a_role_can_open_only_the_public_keys_to_anonymous_clients(s):
    def status(path, method="GET", headers=None):
        return s.call(method, path, None, headers or {}, s.tls(None)).status

    equal(status("/openid/v1/jwks"), 401, "the keys without a binding")
    created(s, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
        "metadata": {"name": "careless"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"kind": "Group", "name": "system:unauthenticated"}]})
    wait_until("the keys are public", 30, lambda: status("/openid/v1/jwks") == 200)
    equal(status("/.well-known/openid-configuration"), 200, "the discovery of the keys")
    for path in ("/api/v1/secrets", "/api", "/metrics", "/openid/v1/jwks/../../../api"):
        equal(status(path), 401, path)
    equal(status("/openid/v1/jwks", "POST"), 401, "a write")
    check(status("/openid/v1/jwks", headers={"Impersonate-User": "admin"}) in (401, 403), "an impersonation")


def test_the_published_key_verifies_the_tokens_of_service_accounts(s):
    """Does what a service outside of the cluster does to accept these tokens."""
    def decoded(text):
        return base64.urlsafe_b64decode(text + "==")

    def get(path):
        equal(s.call("GET", path, None, {}, s.tls(None)).status, 401, f"{path} without a token")
        answer = s.call("GET", path, None, {"Authorization": f"Bearer {token}"}, s.tls(None))
        equal(answer.status, 200, path)
        return answer.json()

    def verifies(text):
        command = ["openssl", "dgst", "-sha256", "-keyform", "DER", "-verify", s.home / "key.der", "-signature", s.home / "signature"]
        return subprocess.run(command, input=text.encode(), capture_output=True).returncode == 0

    def write_der(name, description):
        (s.home / "der.conf").write_text(f"asn1=SEQUENCE:all\n[all]\n{description}\n")
        openssl("asn1parse", "-genconf", s.home / "der.conf", "-out", s.home / name)

    s.call("POST", "/api/v1/namespaces/default/serviceaccounts", {"metadata": {"name": "reader"}})
    token = created(s, "/api/v1/namespaces/default/serviceaccounts/reader/token", {"spec": {}})["status"]["token"]
    header, claims, signature = map(decoded, token.split("."))
    header, issuer = json.loads(header), json.loads(claims)["iss"]
    discovery = get("/.well-known/openid-configuration")
    equal((discovery["issuer"], discovery["id_token_signing_alg_values_supported"]), (issuer, [header["alg"]]), "the discovery")
    (key,) = (key for key in get(discovery["jwks_uri"].removeprefix(issuer))["keys"] if key["kid"] == header["kid"])
    equal((key["kty"], key["alg"], "d" in key), ("RSA", "RS256", False), "the public key")
    write_der("key.der", "type=SEQUENCE:type\nkey=BITWRAP,SEQUENCE:key\n[type]\nkind=OID:rsaEncryption\nparameters=NULL\n"
                         f"[key]\nn=INTEGER:0x{decoded(key['n']).hex()}\ne=INTEGER:0x{decoded(key['e']).hex()}")
    (s.home / "signature").write_bytes(signature)
    signed = token.rpartition(".")[0]
    check(verifies(signed) and not verifies(signed + "x"), "the key verifies only the token")


def test_all_algorithms_work_and_forged_tokens_are_refused(s):
    issuer, other = Issuer(s), Issuer(s, "other")
    curves = {f"ES{min(bits, 512)}": Key(s, str(bits), bits) for bits in (256, 384, 521)}
    issuer.keys += curves.values()
    restart_with(s, *configure(s, issuer.entry(), other.entry()))
    for algorithm in (family + bits for family in ("RS", "PS", "ES") for bits in ("256", "384", "512")):
        equal(who(s, issuer.token(algorithm, curves.get(algorithm)))["username"], "oidc:jane", algorithm)
    check(who(s, other.token(aud=["x", "cluster"])), "the second issuer")
    account = created(s, "/api/v1/namespaces/default/serviceaccounts/default/token", {"spec": {}})["status"]["token"]
    check(who(s, account), "a ServiceAccount")
    header, claims, signature = issuer.token().split(".")
    now, downloads = time.time(), issuer.downloads
    forged = {"no algorithm": f"{encoded({'alg': 'none'})}.{claims}.", "no signature": f"{header}.{claims}.",
              "changed claims": issuer.token(sub="root").rpartition(".")[0] + "." + signature,
              "HMAC": issuer.token("HS256"), "the key of another issuer": issuer.token(key=other.keys[0]),
              "the wrong curve": issuer.token("ES384", curves["ES256"]), "an unknown issuer": issuer.token(iss=issuer.url + "/"),
              "expired": issuer.token(exp=int(now) - 1), "no expiry": issuer.token(exp=None), "early": issuer.token(nbf=now + 500),
              "another audience": issuer.token(aud=["x"]), "no audience": issuer.token(aud=None),
              "no user": issuer.token(sub=""), "a number as the user": issuer.token(sub=7)}
    for what, token in list(forged.items()) * 3:
        equal(who(s, token), None, what)
    check(issuer.downloads - downloads <= 2 * (1 + (time.time() - now) / 5), "forged tokens flood the issuer")
    check(claims not in s.log.read_text(), "a token is in the log")


def test_expressions_map_and_check_claims(s):
    issuer = Issuer(s)
    restart_with(s, *configure(s, issuer.entry(
        claimValidationRules=[{"claim": "hd", "requiredValue": "shop"}, {"expression": "claims.exp - claims.nbf <= 3600"}],
        claimMappings={"username": {"expression": "claims.sub + ':x'"}, "groups": {"expression": "claims.roles.split(',')"}, "uid": {"claim": "sub"},
                       "extra": [{"key": "example.com/team", "valueExpression": "claims.?team.orValue('')"}]},
        userValidationRules=[{"expression": "user.groups.all(g, !g.startsWith('system:'))"}])))
    good = {"hd": "shop", "nbf": int(time.time()), "roles": "a,b"}
    equal(who(s, issuer.token(**good, team=["t", "u"])), {"username": "jane:x", "uid": "jane", "groups": ["a", "b", "system:authenticated"],
                                                          "extra": {"example.com/team": ["t", "u"]}}, "the user")
    check(who(s, issuer.token(**{**good, "roles": ""})), "a user without groups")
    for change in ({"hd": "x"}, {"hd": None}, {"nbf": 1}, {"nbf": None}, {"roles": "system:masters"}, {"roles": 1}, {"team": [1]}):
        equal(who(s, issuer.token(**{**good, **change})), None, change)


def test_keys_and_issuers_change_without_a_restart(s):
    issuer = Issuer(s)
    restart_with(s, *configure(s))
    configure(s, issuer.entry())
    old = issuer.token()
    wait_until("the issuer is trusted", 30, lambda: who(s, old), 0.1)
    issuer.ca = "mistyped"
    configure(s, issuer.entry())
    wait_until("the mistake is logged", 30, lambda: "cannot get the keys" in s.log.read_text(), 0.1)
    check(who(s, issuer.token(sub="bob")), "the working settings stay")
    issuer.keys = [Key(s, "next")]
    new = issuer.token()
    wait_until("only the new key is trusted", 60, lambda: who(s, new) and not who(s, old), 0.2)
    configure(s)
    wait_until("the issuer is removed", 30, lambda: not who(s, new), 0.1)


def test_the_oidc_flags_describe_one_issuer(s):
    issuer = Issuer(s)
    restart_with(s, "--oidc-issuer-url", issuer.url, "--oidc-client-id", "cluster", "--oidc-groups-claim", "g", "--oidc-groups-prefix", "p:")
    equal(who(s, issuer.token()), None, "an issuer with an unknown CA")
    restart_with(s, "--oidc-ca-file", s.data / "pki/ca.crt")
    equal(who(s, issuer.token(g="a")), {"username": f"{issuer.url}#jane", "groups": ["p:a", "system:authenticated"]}, "the user")
    restart_with(s, "--oidc-username-claim", "email")
    for verified in (True, False, "true"):
        equal(bool(who(s, issuer.token(email="a@b", email_verified=verified))), verified is True, f"email_verified is {verified!r}")


def test_mistakes_in_the_configuration_are_named(s):
    issuer = Issuer(s)
    for change, words in (({"userValidationRule": []}, "unknown field"), ({"claimMappings": {}}, "jwt[0].claimMappings.username is required"),
                          ({"claimMappings": {"username": {"claim": "sub"}}}, "prefix is required"),
                          ({"claimMappings": {"username": {"expression": "claims.?email.orValue('')"}}}, "email_verified"),
                          ({"userValidationRules": [{"expression": "user.name == ''"}]}, "undefined field"),
                          ({"issuer": {"url": "http://i", "audiences": ["a"]}}, "https://"), ({"issuer": {"url": "https://i"}}, "audiences")):
        code, lines = s.run_once(*configure(s, issuer.entry(**change)))
        check(code == 1 and words in "".join(lines), lines)


def test_the_issuer_of_service_accounts_can_change(s):
    first, second, flag = "https://kubernetes.default.svc.cluster.local", "https://issuer.example/a", "--service-account-issuer"
    discovery, flags = "/.well-known/openid-configuration", list(s.flags)

    def new_token(**spec):
        token = created(s, "/api/v1/namespaces/default/serviceaccounts/default/token", {"spec": spec})["status"]["token"]
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        return token, (claims["iss"], claims["aud"])

    def reviewed(token):
        return created(s, "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}})["status"].get("audiences")

    old, old_for_second = new_token()[0], new_token(audiences=[second])[0]
    equal(who(s, old_for_second), None, "a token for another audience")
    restart_with(s, flag, second, flag, first)
    new, claims = new_token()
    equal(claims, (second, [second, first]), "the issuer and the audiences")
    equal([bool(who(s, token)) for token in (old, new, new_token(audiences=["other"])[0])], [True, True, False], "both issuers")
    equal([reviewed(old), reviewed(new)], [[first], [second, first]], "the audiences of reviews")
    document = s.call("GET", discovery).json()
    equal((document["issuer"], document["jwks_uri"]), (second, f"{second}/openid/v1/jwks"), "the discovery document")
    s.flags = list(flags)
    restart_with(s, flag, "plain", flag, second)
    equal([bool(who(s, token)) for token in (old, old_for_second, new)], [False, False, True], "the first issuer is gone")
    equal(s.call("GET", discovery).status, 404, "the discovery document of an issuer that is no URL")
    for more, words in (([flag, "a b"], "without spaces"), ([flag, "a", flag, "a"], "twice"),
                        ([flag, "https://i", "--oidc-issuer-url", "https://i", "--oidc-client-id", "c"], "this cluster's ServiceAccounts")):
        code, lines = s.run_once(*more)
        check(code == 1 and words in "".join(lines), lines)


def test_a_token_ends_with_the_object_that_it_is_bound_to(s):
    default = "/api/v1/namespaces/default"
    for kind, path in (("Secret", f"{default}/secrets"), ("Node", "/api/v1/nodes"), ("Pod", f"{default}/pods")):
        body = {"metadata": {"name": "x"}, "spec": {"nodeName": "x", "containers": [{"name": "c", "image": "i"}]}}
        created(s, path, body)
        request = {"spec": {"expirationSeconds": 3607, "boundObjectRef": {"kind": kind, "name": "x"}}}
        token = created(s, f"{default}/serviceaccounts/default/token", request)["status"]["token"]
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        equal(claims["exp"] - claims["iat"], 365 * 86400 if kind == "Pod" else 3607, "the lifetime")
        equal(claims["kubernetes.io"].get("warnafter"), claims["iat"] + 3607 if kind == "Pod" else None, "the end that was asked for")
        check(who(s, token), kind)
        s.call("DELETE", f"{path}/x?gracePeriodSeconds=0")
        created(s, path, body)
        equal(who(s, token), None, f"another {kind} of that name")
    restart_with(s, "--service-account-extend-token-expiration=false")
    token = created(s, f"{default}/serviceaccounts/default/token", request)["status"]["token"]
    claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
    equal(claims["exp"] - claims["iat"], 3607, "the lifetime of a pod's token without the extension")
    node = {"Impersonate-User": "system:node:x", "Impersonate-Group": "system:nodes"}
    equal(s.call("POST", f"{default}/serviceaccounts/default/token", {"spec": {"boundObjectRef": {"kind": "Node", "name": "x"}}}, node).status, 403, "a node")
    equal(s.call("POST", f"{default}/serviceaccounts/default/token", {"metadata": {"uid": "old"}, "spec": {}}).status, 409, "an earlier account")


def test_an_account_can_limit_the_secrets_of_its_pods(s):
    patch(s, "/api/v1/namespaces/default/serviceaccounts/default",
          {"metadata": {"annotations": {"kubernetes.io/enforce-mountable-secrets": "true"}}, "secrets": [{"name": "own"}]})
    for name, status in (("other", 403), ("own", 201)):
        answer = s.call("POST", "/api/v1/namespaces/default/pods", {"metadata": {"name": "p"}, "spec": {
            "containers": [{"name": "c", "image": "i"}], "volumes": [{"name": "kube-api-access-x", "secret": {"secretName": name}}]}})
        equal(answer.status, status, name)
    equal(len(answer.json()["spec"]["volumes"]), 1, "the pod's own token volume is used")


def test_a_resumed_session_keeps_the_credential_id_of_its_certificate(s):
    pem = (s.data / "pki/admin-client.crt").read_bytes()
    wanted = {"authentication.kubernetes.io/credential-id":
              ["X509SHA256=" + hashlib.sha256(openssl("x509", "-outform", "DER", text=pem)).hexdigest()]}
    context, session = s.tls(), None
    for is_resumed in (False, True):
        with contextlib.closing(s.connect(context)) as connection:
            connection.sock = context.wrap_socket(socket.create_connection(("127.0.0.1", s.port), 20), server_hostname="127.0.0.1", session=session)
            answer = s.call("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {}, connection=connection)
            equal((connection.sock.session_reused, answer.json()["status"]["userInfo"].get("extra")), (is_resumed, wanted), "the extra fields")
            session = connection.sock.session


main(globals())
