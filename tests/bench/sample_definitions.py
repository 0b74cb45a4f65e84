"""Generates CustomResourceDefinitions that cost as much as published ones, which this repository may not contain.

The sizes and shares below were counted in 114 definitions of 21 projects. They have 58 kB and 384 fields on average.
"""
import random

FIELDS = (5, 10, 18, 22, 30, 46, 62, 85, 230, 320, 1400, 2380)  # from the smallest twelfth of the definitions to the largest
WORDS = "the name of a secret that holds this value must be in same namespace as object and defaults to an empty list if it is not set".split()


def leaf(choices):
    return choices.choices((
        {"type": "string"},
        {"type": "boolean"},
        {"type": "string", "pattern": f"^[a-z0-9]([-a-z0-9]{{0,{choices.randrange(20, 63)}}}[a-z0-9])?$", "minLength": 1, "maxLength": 253},
        {"type": "integer", "format": "int32", "default": 1},
        {"type": "string", "enum": ["Always", "Never", "IfNeeded"]},
        {"x-kubernetes-int-or-string": True, "anyOf": [{"type": "integer"}, {"type": "string"}]},
        {"type": "integer", "x-kubernetes-validations": [{"rule": f"self % {choices.randrange(2, 99)} == 0", "message": "must be a multiple"}]},
    ), (66, 10, 10, 7, 3, 2, 2))[0]


def schema(choices, fields):
    """Returns a schema with this many fields, including itself."""
    if fields == 1:
        made = leaf(choices)
    elif choices.random() < 0.33:
        made = {"type": "array", "items": schema(choices, fields - 1), "maxItems": 4, "x-kubernetes-list-type": "atomic"}
    else:
        cuts = [0, *sorted(choices.sample(range(1, fields - 1), min(fields - 2, 4))), fields - 1]
        names = [f"{word}Ref" for word in choices.sample(sorted(set(WORDS)), len(cuts) - 1)]
        made = {"type": "object", "required": names[:1],
                "properties": {name: schema(choices, end - begin) for name, begin, end in zip(names, cuts, cuts[1:])}}
    if choices.random() < 0.56:
        made["description"] = " ".join(choices.choices(WORDS, k=35))
    return made


def sample_specs():
    choices = random.Random(1)
    for fields in FIELDS:
        root = {"type": "object", "properties": {"spec": schema(choices, fields)}}
        yield {"scope": "Namespaced", "names": {"plural": "samples", "kind": "Sample"},
               "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": root}}]}
