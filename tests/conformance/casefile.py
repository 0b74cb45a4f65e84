"""Reads files of cases. README.md describes their format."""
import dataclasses
import re


@dataclasses.dataclass
class Step:
    verb: str
    text: str
    headers: dict = dataclasses.field(default_factory=dict)
    expectations: list = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class Kind:
    name: str
    api_version: str
    plural: str
    scope: str
    template: str


@dataclasses.dataclass
class Case:
    name: str
    place: str
    steps: list
    kinds: dict


def blocks(path):
    """Returns (place, heading, indented lines) for each block, with continued lines joined."""
    found = []
    for number, line in enumerate(path.read_text().splitlines(), 1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        if line.startswith("    "):
            found[-1][2][-1] += " " + line.strip()
        elif line.startswith(" "):
            found[-1][2].append(line.strip())
        else:
            found.append((f"{path.name}:{number}", line, []))
    return found


def read_steps(lines, macros):
    steps = []
    for line in lines:
        verb, _, text = line.partition(" ")
        if verb in macros:
            steps += read_steps([part.replace("$1", text) for part in macros[verb]], macros)
        elif verb == "->":
            steps[-1].expectations.append(text)
        elif verb == "with":
            steps[-1].headers.update([text.split(": ", 1)])
        else:
            steps.append(Step(verb, text))
    return steps


def read(path, common=None):
    """Returns the cases of a file. They may use the definitions in the file `common`, by default common.txt beside it."""
    cases, kinds, macros = {}, {}, {}
    for place, heading, lines in blocks(common or path.with_name("common.txt")) + blocks(path):
        word, _, text = heading.partition(" ")
        if word == "kind":
            label, api_version, plural, scope = text.split()
            kinds[label] = Kind(re.sub(r"\..*", "", label), api_version, plural, scope, "".join(lines) or "{}")
        elif word == "steps":
            macros[text] = lines
        elif word == "case" and text not in cases:
            cases[text] = Case(f"{path.stem}: {text}", place, read_steps(lines, macros), kinds)
            if not any(step.expectations for step in cases[text].steps):
                raise ValueError(f"{place}: the case expects nothing. Add a line with ->")
        else:
            raise ValueError(f"{place}: expected kind, steps, or a case with a new name")
    return list(cases.values())
