"""One HTTPS server that acts as admission webhooks, conversion webhooks and aggregated servers, as the cases tell it to."""
import base64
import collections
import json
import subprocess

from backends import Backend
from server import JSON
from values import overlay


def renamed(item, names, version):
    """`names` has the name of one field of the spec in each version."""
    old, new = (names.get(each.split("/")[1]) for each in (item["apiVersion"], version))
    return {**item, "spec": {new if key == old else key: value for key, value in item["spec"].items()}} if names and "spec" in item else item


def respond_to(review, script):
    request = review["request"]
    response = {"uid": request["uid"]}
    if review["kind"] == "ConversionReview":
        changes = {"apiVersion": request["desiredAPIVersion"], **script.get(request["desiredAPIVersion"].split("/")[1], {})}
        objects = [renamed(item, script.get("names", {}), request["desiredAPIVersion"]) for item in request["objects"]]
        response.update(result={"status": "Success"}, convertedObjects=[overlay(item, changes) for item in objects])
    else:
        response["allowed"] = True
    if "patch" in script:
        response.update(patchType="JSONPatch", patch=base64.b64encode(json.dumps(script["patch"]).encode()).decode())
    return {"apiVersion": review["apiVersion"], "kind": review["kind"], "response": overlay(response, script.get("response", {}))}


class Scripted:
    def __init__(self, address, folder):
        certificate, key = folder / "backend.crt", folder / "backend.key"
        # The subject is empty, as in the self-signed certificates that cert-manager issues for most operators.
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "1",
                        "-subj", "/", "-addext", f"subjectAltName=critical,IP:{address}", "-keyout", key, "-out", certificate],
                       check=True, capture_output=True)
        self.scripts = {}  # by the names of the case and of the hook
        self.calls = collections.defaultdict(list)  # by the name of the case
        self.versions = set()  # the paths of the aggregated APIs that an api-server has asked for
        backend = Backend(self.handle, address, (certificate, key))
        backend.socket.listen(128)
        self.port, self.url = backend.port, f"https://{address}:{backend.port}"
        self.ca = base64.b64encode(certificate.read_bytes()).decode()

    def handle(self, request):
        path = request.path.partition("?")[0].split("/")[1:]
        if path[0] == "hooks":
            self.webhook(request, *path[1:])
        elif path[0] == "apis" and len(path) == 3:
            self.versions.add("/".join(path))
            resource = {"name": "echoes", "singularName": "echo", "kind": "Echo", "namespaced": False, "verbs": ["get"]}
            request.reply({"apiVersion": "v1", "kind": "APIResourceList", "groupVersion": "/".join(path[1:]),
                           "resources": [resource]}, headers=JSON)
        elif path[:2] == ["openapi", "v3"]:
            request.reply(self.openapi("/".join(path[2:])), headers=JSON)
        elif "echoes" in path:
            headers = {name.lower(): value for name, value in request.headers.items()}
            request.reply({"method": request.command, "path": request.path, "headers": headers, "body": request.body.decode()},
                          headers=JSON)
        elif "hang" in path:
            request.rfile.read()
        else:
            request.reply(b"not found", 404)

    def openapi(self, version):
        if not version:
            return {"paths": {each: {"serverRelativeURL": f"/openapi/v3/{each}"} for each in list(self.versions)}}
        return {"openapi": "3.0.0", "info": {"title": "echoes", "version": "1"}, "paths": {f"/{version}/echoes": {}}}

    def webhook(self, request, case, hook):
        review, script = json.loads(request.body), self.scripts.get((case, hook), {})
        self.calls[case].append({"hook": hook, "url": request.path, "apiVersion": review["apiVersion"], **review["request"]})
        if script.get("hang"):
            request.rfile.read()  # returns when the api-server closes the connection
        else:
            request.reply(script.get("body", respond_to(review, script)), script.get("status", 200), JSON)
