#!/usr/bin/env python3
"""Fails if writes, reads, policies, watches, selectors or definitions miss their goals by more than goal_check.py allows.

usage: api_numbers.py BUILD_DIR

api_goals.py reports the exact numbers. Goals that are relative to kube-apiserver use its rates in docs/benchmarks.md.
"""
import pathlib
import sys
import types

from api_goals import Bench, applies, config_maps, definitions, idle_watches, pods, policies, selectors
from goal_check import check_goals
from processes import Server, check

GOALS = {"create a ConfigMap, us of CPU time": "at most 150",
         "GET, per second": "at least 35000",
         "GET with resourceVersion=0, per second": "at least 35000",
         "create a pod, per second": "at least 9000",
         "LIST 10,000 pods, ms": "at most 20",
         "an apply that changes a Deployment with 100 fields, per second": "at least 2740",
         "each of 20 policies, us of CPU time": "at most 10",
         "an idle watch over HTTP/2, KiB": "at most 8",
         "a LIST of all namespaces with `metadata.name=none`, ms": "at most 10",
         "the first LIST with `app=none` over 300,000 ConfigMaps, ms": "at most 10",
         "a later LIST with `app=none`, ms": "at most 10",
         "a later LIST with `app=a,tier=y`, ms": "at most 10",
         "a later LIST with `app notin (a,b)`, ms": "at most 10",
         "the first LIST, one second after the restart, ms": "at most 10",
         "the first LIST with `app=none` over 30,000 Secrets, ms": "at most 10",
         "create 324 CustomResourceDefinitions, s": "at most 3",
         "memory with 324 CustomResourceDefinitions, MiB": "at most 100",
         "memory when their kinds have also been read in discovery and OpenAPI, MiB": "at most 100"}


def main():
    options = types.SimpleNamespace(build=pathlib.Path(sys.argv[1]).resolve(), quick=False, definitions=None)
    unmeasured = set(GOALS)

    def measure(group):
        server = Server(str(options.build / "bin/api-server"))
        try:
            results = [(work, number, GOALS.get(work)) for work, number in group(Bench(options, server.start()))]
        finally:
            server.remove()
        unmeasured.difference_update(work for work, _, _ in results)
        return results

    for group in (config_maps, pods, applies, policies, idle_watches, selectors, definitions):
        check_goals(group.__name__, lambda: measure(group))
    check(not unmeasured, f"api_goals.py measures {unmeasured}")


if __name__ == "__main__":
    main()
