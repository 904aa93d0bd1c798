"""Makes the tables in r4/ from HL7's package: python3 extract.py hl7.fhir.r4.core.tgz"""

import json
import re
import sys
import tarfile
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

Json = dict[str, Any]
Rows = Iterator[list[str]]

CHECKED_IN_SWIFT = {"dom-3", "ele-1", "ref-1", "txt-1"}
# docs/internals/fhir-validation.md gives the reasons.
UNCHECKED = {"eld-16", "eld-19", "sdf-8", "sdf-8a", "sdf-19", "ppc-2", "ppc-3", "ppc-4", "ppc-5", "txt-2"}
REWRITTEN = {
    # As published, these take quadratic time.
    "ig-1": "resource.groupingId.subsetOf(grouping.id)",
    "ig-2": "definition.resource.fhirVersion.subsetOf(fhirVersion)",
    "obs-7": "value.empty() or component.code.coding.intersect(code.coding).empty()",
    # These misspell a code or a type, or take a list for one value.
    "app-4": "cancelationReason.exists() implies status in ('noshow' | 'cancelled')",
    "que-7": "operator = 'exists' implies answer is boolean",
    "tim-9": "offset.empty() or (when.exists() and when.intersect('C' | 'CM' | 'CD' | 'CV').empty())",
    # These would each need a function that no other expression uses.
    "ctm-1": "onBehalfOf.exists() implies member.resolve() is Practitioner",
    "eld-2": "min <= max.toInteger()",
}
PLAIN_TYPES = {"Resource.id": "id", "Element.id": "string", "Extension.url": "uri"}


def last(url: str) -> str:
    return url.split("|")[0].rsplit("/", 1)[-1]


def members(structure: Json) -> list[Json]:
    has_none = structure["kind"] == "primitive-type" or structure.get("derivation") == "constraint"
    return [] if has_none else structure["differential"]["element"][1:]


def is_nested(element: Json) -> bool:
    return any(each["code"] in ("Element", "BackboneElement") for each in element.get("type", []))


def types(structures: list[Json]) -> Rows:
    for each in structures:
        kind = "profile" if each.get("derivation") == "constraint" else each["kind"].removesuffix("-type")
        yield [each["id"], last(each.get("baseDefinition", "")), "abstract" if each["abstract"] else kind]
        yield from ([inner["path"], inner["type"][0]["code"], "complex"] for inner in members(each) if is_nested(inner))


def type_names(element: Json) -> str:
    if is_nested(element) or "contentReference" in element:
        return str(element.get("contentReference", element["path"])).lstrip("#")
    names = (last(each.get("profile", [each["code"]])[0]) for each in element["type"])
    return PLAIN_TYPES.get(element["path"], " ".join(names))


def concepts(parent: Json) -> list[str]:
    return [code for each in parent.get("concept", []) for code in [each["code"], *concepts(each)]]


def codes(element: Json, package: dict[str, Json]) -> list[list[str]]:
    """The element's required value set, if the package has all its codes."""
    binding = element.get("binding", {})
    url = binding.get("valueSet", "").split("|")[0]
    if binding.get("strength") != "required" or url not in package:
        return []
    rows = [
        [last(url), part["system"], " ".join(concepts(part) or concepts(package.get(part["system"], {})))]
        for part in package[url]["compose"]["include"]
    ]
    return rows if all(row[2] for row in rows) else []


def element_row(element: Json, package: dict[str, Json]) -> list[str]:
    flags = [element["min"], element["max"] == "*", element.get("isSummary"), element.get("isModifier")]
    references = [each for each in element.get("type", []) if each["code"] == "Reference"]
    targets = [last(url) for each in references for url in each.get("targetProfile", [])]
    return [
        *element["path"].rsplit(".", 1),
        "".join(letter for letter, is_set in zip("rasm", flags, strict=True) if is_set),
        type_names(element),
        next((row[0] for row in codes(element, package)), ""),
        "" if "Resource" in targets else " ".join(targets),
    ]


def invariants(structure: Json) -> Rows:
    for element in structure["differential"]["element"]:
        for rule in element.get("constraint", []):
            if rule["severity"] != "error" or rule["key"] in CHECKED_IN_SWIFT | UNCHECKED:
                continue
            expression = re.sub(r"\.trace\('\w+'\)", "", REWRITTEN.get(rule["key"], rule["expression"]))
            owner = element["path"] if "." in element["path"] else structure["id"]
            if "." in owner and not is_nested(element):
                owner, name = owner.removesuffix("[x]").rsplit(".", 1)
                expression = f"{name}.all({expression})"
            yield [owner, rule["key"], expression, " ".join(rule["human"].split()).rstrip(".")]


def parameters(parameter: Json, package: dict[str, Json]) -> Rows:
    parts = parameter.get("component", [])
    kinds = [package[part["definition"]]["type"] for part in parts]
    paths = [part["expression"].replace("DateTime", "dateTime") for part in parts]
    if parameter["id"] == "DocumentReference-relationship":  # R4 has swapped its two expressions.
        paths.reverse()
    components = [cell for pair in zip(kinds, paths, strict=True) for cell in pair]
    for base in parameter["base"]:
        branches = [each for each in parameter["expression"].split(" | ") if re.match(rf"\(?({base}\b|[a-z])", each)]
        expression = " | ".join("$this" if each == base else each.replace(f"{base}.", "") for each in branches)
        narrowed = re.findall(r"resolve\(\) is (\w+)", expression)
        targets = sorted(set(narrowed if len(narrowed) == len(branches) else parameter.get("target", [])))
        listed = "" if len(targets) > 140 else " ".join(targets)
        yield [base, parameter["code"], parameter["id"], parameter["type"], expression, listed, *components]


def compartments(definition: Json) -> Rows:
    for each in definition["resource"]:
        if names := [name for name in each.get("param", []) if name != "{def}"]:
            yield [definition["code"], each["code"], " ".join(names)]


def write(name: str, columns: str, groups: Iterable[Iterable[list[str]]]) -> None:
    lines = dict.fromkeys("\t".join(row).rstrip() for rows in groups for row in rows)
    text = "\n".join([columns.replace("; ", "\t"), *lines, ""])
    (Path(__file__).parent / "r4" / f"{name}.tsv").write_text(text, encoding="utf-8")


def read(path: str) -> dict[str, Json]:
    with tarfile.open(path) as archive:
        files = (archive.extractfile(each) for each in archive if re.fullmatch(r"package/[A-Z][^/]+\.json", each.name))
        return {each["url"]: each for each in map(json.load, filter(None, files)) if "url" in each}


def main(package: dict[str, Json]) -> None:
    def every(kind: str) -> list[Json]:
        return [each for _, each in sorted(package.items()) if each["resourceType"] == kind and each["id"] != "example"]

    structures = [
        each
        for each in every("StructureDefinition")
        if each["kind"] != "logical" and each["id"] in (each["type"], "SimpleQuantity")
    ]
    elements = [element for each in structures for element in members(each)]
    searches = [each for each in every("SearchParameter") if "expression" in each and not each["experimental"]]
    write("types", "type; base; kind", [types(structures)])
    columns = "type; name; (r)equired (a)rray (s)ummary (m)odifier; types; value set; targets"
    write("elements", columns, ([element_row(each, package)] for each in elements))
    write("codes", "value set; system; codes", (codes(each, package) for each in elements))
    write("invariants", "type; key; expression; text", map(invariants, structures))
    columns = "type; code; id; kind; expression; targets; kind and expression of each component"
    write("parameters", columns, (parameters(each, package) for each in searches))
    write("compartments", "owner; type; parameters", map(compartments, every("CompartmentDefinition")))


if __name__ == "__main__":
    main(read(sys.argv[1]))
