#!/usr/bin/env python3
"""The effect of roles and bindings, as a set of facts that does not depend on how their rules are arranged. To record a cluster:

    kubectl get clusterroles,clusterrolebindings,roles,rolebindings -A -o json | tests/integration/permissions.py
"""
import collections
import itertools
import json
import sys


def facts_of(objects):
    """Returns triples such as ("ClusterRole view", "get", "deployments.apps")."""
    facts = set()
    for item in objects:
        metadata = item["metadata"]
        pairs = [("label", f"{key}={value}") for key, value in metadata.get("labels", {}).items() if key != "kubernetes.io/bootstrapping"]
        for selector in item.get("aggregationRule", {}).get("clusterRoleSelectors", []):
            pairs += [("selects", f"{key}={value}") for key, value in selector["matchLabels"].items()]
        for rule in item.get("rules") or []:
            targets = [resource + (group and f".{group}") + (name and f"={name}") for resource in rule.get("resources", [])
                       for group in rule["apiGroups"] for name in rule.get("resourceNames", [""])]
            pairs += itertools.product(rule["verbs"], targets + rule.get("nonResourceURLs", []))
        if "roleRef" in item:
            pairs += [(one["kind"], full_name(one)) for one in [item["roleRef"], *item.get("subjects", [])]]
        facts |= {(f"{item['kind']} {full_name(metadata)}", *pair) for pair in pairs}
    return facts


def full_name(named):
    return f"{named['namespace']}/{named['name']}" if "namespace" in named else named["name"]


def write_facts(facts):
    """Each object is followed by indented lines with verbs and their targets."""
    lines = []
    for name, own in itertools.groupby(sorted(facts), lambda fact: fact[0]):
        verbs, targets = collections.defaultdict(list), collections.defaultdict(list)
        for _, verb, target in own:
            verbs[target].append(verb)
        for target in sorted(verbs):
            targets[",".join(verbs[target])].append(target)
        lines += [name, *(f"  {key} {' '.join(targets[key])}" for key in sorted(targets))]
    return "\n".join(lines)


def read_facts(text):
    facts, name = set(), None
    for line in text.splitlines():
        if line.startswith(" "):
            verbs, *targets = line.split()
            facts |= set(itertools.product([name], verbs.split(","), targets))
        elif line and not line.startswith("#"):
            name = line
    return facts


if __name__ == "__main__":
    print(write_facts(facts_of(json.load(sys.stdin)["items"])))
