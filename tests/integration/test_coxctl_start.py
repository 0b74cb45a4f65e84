#!/usr/bin/env python3
"""coxctl loads libcurl only when it needs it, and its direct connections behave like those of libcurl (decision 0121)."""
import contextlib
import threading

from server import *


def whole(body):
    return b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)


EMPTY = b'{"kind":"Status"}'
WHOLE = whole(EMPTY)


def coxctl(s, *arguments, **environment):
    return subprocess.run([pathlib.Path(s.binary).absolute().with_name("coxctl"), *arguments], capture_output=True, timeout=60, cwd=s.home,
                          env={"KUBECONFIG": str(s.data / "kubeconfig/admin.conf"), **environment})


@contextlib.contextmanager
def scripted(s, *connections):
    """Serves each connection with its list of answers, and then closes it. Gives the flag for coxctl, and the requests of each connection."""
    context, seen = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), []
    context.load_cert_chain(s.data / "pki/apiserver.crt", s.data / "pki/apiserver.key")

    def serve():
        for answers in connections:
            with contextlib.suppress(OSError), context.wrap_socket(listener.accept()[0], server_side=True) as peer:
                seen.append([])
                for answer in answers:
                    seen[-1].append(peer.recv(4096).split(b"\r\n")[0])
                    peer.sendall(answer)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield f"--server=https://127.0.0.1:{listener.getsockname()[1]}", seen


def test_libcurl_is_loaded_only_when_it_is_needed(s):
    for flags, needs_it in (([], False), ([f"--server=https://localhost:{s.port}"], True)):
        done = coxctl(s, "get", "namespaces", *flags, LD_DEBUG="files")
        equal((done.returncode, b"kube-system" in done.stdout, b"libcurl" in done.stderr), (0, True, needs_it), f"get with {flags}")


def test_a_mistyped_command_is_compared_with_all_commands(s):
    check(b'did you mean "describe"' in coxctl(s, "descibe", "node").stderr, "the suggestion")


def test_odd_answers_have_the_same_outcome_as_with_libcurl(s):
    for answer in (WHOLE, WHOLE[:-1], b"HTTP/1.1 100 Continue\r\n\r\n" + WHOLE, b"HTTP/1.0 200 OK\r\n\r\n" + EMPTY, b"SSH-2.0\r\n", b"",
                   b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
                   b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n"):
        with scripted(s, [answer], [answer]) as (server, _):
            direct, other = (coxctl(s, server, "get", "--raw", "/", **more) for more in ({}, {"SSLKEYLOGFILE": os.devnull}))
        equal((direct.returncode, direct.stdout), (other.returncode, other.stdout), f"the outcome of {answer}")


def test_the_version_of_the_server_is_compared_on_request(s):
    equal(coxctl(s, "--match-server-version", "get", "namespaces").returncode, 0, "the exit code with the same version")
    other = b'{"gitVersion":"v1.20.0"}'
    with scripted(s, [whole(other)]) as (server, seen):
        done = coxctl(s, server, "--match-server-version", "delete", "pod", "a")
    equal((done.returncode, b"(v1.20.0) differs" in done.stderr, seen), (1, True, [[b"GET /version HTTP/1.1"]]), "the outcome with another version")


def test_explain_reads_openapi_v2_if_the_server_has_no_other(s):
    document = json.dumps({"definitions": {"Pod": {
        "description": "An old pod.", "x-kubernetes-group-version-kind": [{"group": "", "version": "v1", "kind": "Pod"}]}}}).encode()
    aggregated = {"Accept": "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"}
    answers = [whole(s.call("GET", path, headers=aggregated).body) for path in ("/api", "/apis")]
    answers += [WHOLE.replace(b"200 OK", b"404 Not Found"), whole(document)]
    with scripted(s, answers) as (server, seen):
        done = coxctl(s, server, "explain", "pods")
    check(b"An old pod." in done.stdout, f"{done.stderr} after {seen}")


def test_a_connection_is_used_again_and_replaced_when_the_server_drops_it(s):
    with scripted(s, [WHOLE, WHOLE, b""], [WHOLE]) as (server, seen):
        done = coxctl(s, server, "get", "pods", "a", "b", "c", "-o", "json")
    equal((done.stderr, [[line.split()[1][-1:] for line in lines] for lines in seen]), (b"", [[b"a", b"b", b"c"], [b"c"]]), "the errors and requests")


def test_a_server_that_leaves_during_a_request_does_not_kill_coxctl(s):
    (s.home / "large").write_bytes(b"x" * (20 << 20))
    with scripted(s, []) as (server, _):
        done = coxctl(s, server, "create", "--raw", "/", "-f", "large")
    equal((done.returncode, b"lost the connection" in done.stderr), (1, True), f"the outcome ({done.stderr})")


main(globals())
