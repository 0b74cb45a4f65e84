"""Runs one case in a namespace of its own, and removes what the case has created."""
import contextlib
import http.client
import json
import re
import secrets
import time
import urllib.parse

from answers import Answer
from checks import Failure
from values import overlay, parse, substitute

METHODS = {"create": "POST", "try": "POST", "post": "POST", "put": "PUT", "update": "PUT", "get": "GET", "list": "GET", "watch": "GET",
           "delete": "DELETE", "delete-all": "DELETE", "apply": "PATCH", "patch": "PATCH", "json-patch": "PATCH", "strategic": "PATCH"}
CONTENT_TYPES = {"apply": "apply-patch+yaml", "patch": "merge-patch+json", "json-patch": "json-patch+json",
                 "strategic": "strategic-merge-patch+json"}
QUERIES = {"try": "dryRun=All", "watch": "watch=true&timeoutSeconds=1"}
ON_COLLECTION = ("create", "try", "list", "watch", "delete-all")
WITH_TEMPLATE = ("create", "try", "put")


class Session:
    def __init__(self, cluster, backend, case, patience):
        self.cluster, self.backend, self.case, self.patience = cluster, backend, case, patience
        self.name = "case-" + secrets.token_hex(5)
        self.variables = {"name": self.name, "backend": f"{backend.url}/hooks/{self.name}", "port": backend.port, "ca": backend.ca}
        self.connection = cluster.connect(patience)
        self.created = [f"/api/v1/namespaces/{self.name}"]
        self.sent, self.answer = "", None

    def send(self, method, path, body=None, headers=None):
        data = body if body is None or isinstance(body, str) else json.dumps(body)
        self.sent = f"{method} {path} {(data or '')[:1500]}"
        headers = {"Content-Type": "application/json", "User-Agent": "cases/1", **self.cluster.headers, **(headers or {})}
        self.connection.request(method, urllib.parse.quote(path, safe="/?&=%+,:"), data and data.encode(), headers)
        response = self.connection.getresponse()
        answer = Answer(response.status, {name.lower(): response.getheader(name) for name in response.headers}, response.read(),
                        is_stream="watch=true" in path and response.status == 200)
        if response.status == 101:
            self.connection.close()
        return answer

    def locate(self, verb, target):
        """Returns the path of a target, the path of its collection, and the object that the verb starts from."""
        if target.startswith("/"):
            return target, target, {}
        label, name, subresource = re.fullmatch(r"([\w.]+)(?::([^/]+))?(/.*)?", target).groups("")
        kind = self.case.kinds[label]
        version = substitute(kind.api_version, self.variables)
        namespace = f"/namespaces/{self.name}" if kind.scope == "namespaced" else ""
        collection = f"/{'apis' if '/' in version else 'api'}/{version}{namespace}/{kind.plural}"
        template = parse(kind.template, self.variables)
        name = name or template.get("metadata.name", self.name)
        base = {}
        if verb in (*WITH_TEMPLATE, "apply"):
            base = overlay({"apiVersion": version, "kind": kind.name}, template if verb in WITH_TEMPLATE else {})
            base.setdefault("metadata", {})["name"] = name
        return collection if verb in ON_COLLECTION else f"{collection}/{name}{subresource}", collection, base

    def request(self, step):
        target, _, text = step.text.partition(" ")
        target, _, query = substitute(target, self.variables).partition("?")
        path, collection, base = self.locate(step.verb, target)
        if step.verb == "update":
            base = self.send("GET", path).body
        body = overlay(base, parse(text, self.variables)) if text else base or None
        query = "&".join(filter(None, [QUERIES.get(step.verb), query]))
        headers = {"Content-Type": "application/" + CONTENT_TYPES.get(step.verb, "json")}
        headers.update((name, substitute(value, self.variables)) for name, value in step.headers.items())
        self.backend.calls[self.name] = []
        answer = self.send(METHODS[step.verb], f"{path}?{query}" if query else path, body, headers)
        answer.calls = list(self.backend.calls[self.name])
        if answer.status == 201 and step.verb in ("create", "put", "apply") and isinstance(answer.body, dict):
            if name := answer.body.get("metadata", {}).get("name"):
                self.created.append(f"{collection}/{name}")
        return answer

    def is_too_early(self, awaited):
        # kube-apiserver asks for a retry while it replaces the storage of a CRD, and client-go follows that.
        if self.answer.status == 503 and "retry-after" in self.answer.headers:
            return True
        return awaited and self.answer.first_problems(awaited, self.variables)

    def check(self, step):
        """Repeats the request until the expectations with `eventually` hold. The others must then hold for the same answer."""
        awaited = [text.removeprefix("eventually ") for text in step.expectations if text.startswith("eventually ")]
        deadline, pause = time.monotonic() + self.patience, 0.01
        self.answer = self.request(step)
        while self.is_too_early(awaited) and time.monotonic() < deadline:
            time.sleep(pause)
            pause = min(2 * pause, 0.5)
            self.answer = self.request(step)
        problems = self.answer.first_problems([text.removeprefix("eventually ") for text in step.expectations], self.variables)
        if problems:
            raise Failure("\n".join([f"step:    {step.verb} {step.text}", f"request: {self.sent}",
                                     f"answer:  {self.answer.status} {self.answer.text[:1500].strip()}", *problems]))

    def run(self):
        """Returns why the case failed, or None if it passed."""
        try:
            self.send("POST", "/api/v1/namespaces", {"metadata": {"name": self.name, "labels": {"case": self.name}}})
            # Pods need this account, and there may be no controller that creates it.
            self.send("POST", f"/api/v1/namespaces/{self.name}/serviceaccounts", {"metadata": {"name": "default"}})
            for step in self.case.steps:
                if step.verb == "save":
                    self.variables[step.text] = self.answer.body
                elif step.verb == "hook":
                    hook, script = step.text.split(" ", 1)
                    self.backend.scripts[self.name, hook] = parse(script, self.variables)
                else:
                    self.check(step)
        except Failure as failure:
            return str(failure)
        except (OSError, http.client.HTTPException, LookupError, ValueError, TypeError, AttributeError) as error:
            self.connection.close()
            return f"request: {self.sent}\n{error!r}"
        finally:
            self.clean_up()

    def clean_up(self):
        for key in list(self.backend.scripts):
            if key[0] == self.name:
                del self.backend.scripts[key]
        with contextlib.closing(self.connection), contextlib.suppress(OSError, http.client.HTTPException):
            for path in reversed(self.created):
                if "example.com/hold" in self.send("DELETE", path + "?gracePeriodSeconds=0").text:
                    self.send("PATCH", path, {"metadata": {"finalizers": None}}, {"Content-Type": "application/merge-patch+json"})
