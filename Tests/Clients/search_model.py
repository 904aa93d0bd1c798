"""Random Patients and Observations, and random searches with the answers that R4 asks for."""

import datetime
import functools
import random
import unicodedata
from decimal import Decimal

from fhir_service import key

NAMES = ["Müller", "muller", "Mu\u0308ll", "Nguyễn", "ÉVE", "Evelyn", "Άννα", "a,b|c$d\\", "50%_'", "x" * 200]
SYSTEMS = ["urn:one", "urn:two", None]
CODES = ["a", "A", "ab", "b,c", "d|e"]
TIMES = ["2019", "2020", "2020-02", "2020-02-29", "2020-03-01", "1969-12-31", "2020-02-29T23:30:00-02:00"]
TIMES += ["2020-03-01T01:30:00Z", "2020-03-01T00:00:00+05:30", "2020-03-01T01:30:00.250Z", "2020-12-31T23:59:59Z"]
NUMBERS = ["0", "0.04", "-0.5", "0.5", "-5.4", "-5.45", "-5", "5", "5.35", "5.4", "5.40", "5.45", "99.5", "100", "1e2"]
PROFILES = ["http://example.org/p", "http://example.org/p/q", "http://example.org/r"]
PREFIXES = ["", "eq", "ne", "gt", "lt", "ge", "le", "sa", "eb"]
PATIENTS = [f"p{number}" for number in range(40)]
FOR_EVER = float("inf")


def present(**members):
    return {name: value for name, value in members.items() if value not in (None, [], {})}


@functools.cache
def folded(text):
    return "".join(letter for letter in unicodedata.normalize("NFD", text.lower()) if not unicodedata.combining(letter))


def escaped(text):
    return "".join("\\" + letter if letter in ",|$\\" else letter for letter in text)


def span(time):
    """The first second of a time or a Period, and the first after it."""
    if isinstance(time, dict):
        return span(time["start"])[0] if "start" in time else -FOR_EVER, span(time["end"])[
            1
        ] if "end" in time else FOR_EVER
    start = datetime.datetime.fromisoformat(time + "0000-01-01T00:00:00Z"[len(time) :])
    if len(time) > 7:
        return start.timestamp(), start.timestamp() + (86400 if len(time) == 10 else 0.001 if "." in time else 1)
    end = (start + datetime.timedelta(days=31 if len(time) == 7 else 366)).replace(day=1)
    return start.timestamp(), end.timestamp()


def as_read(time, zone, by_day):
    """The span at a site in a zone. A search by a date compares clocks, and one by a time compares instants."""
    if isinstance(time, dict):
        start, end = (as_read(time[side], zone, by_day) if side in time else None for side in ["start", "end"])
        return start[0] if start else -FOR_EVER, end[1] if end else FOR_EVER
    if len(time) <= 10:
        ends = [datetime.datetime.fromtimestamp(second, datetime.UTC) for second in span(time)]
        return span(time) if by_day else tuple(end.replace(tzinfo=zone).timestamp() for end in ends)
    written = datetime.datetime.fromisoformat(time)
    offset = written.utcoffset() or written.astimezone(zone).utcoffset()
    return tuple(second + offset.total_seconds() * by_day for second in span(time))


def at(*paths):
    """Gives a function that finds the values at these paths."""

    def walk(value, names):
        if isinstance(value, list):
            return [found for element in value for found in walk(element, names)]
        return walk(value.get(names[0], []), names[1:]) if names else [value]

    return lambda resource: [found for path in paths for found in walk(resource, path.split())]


PARAMETERS = {
    "Patient": {
        "name": ("string", at("name family", "name given")),
        "family": ("string", at("name family")),
        "birthdate": ("date", at("birthDate")),
        "_tag": ("token", at("meta tag")),
        "_profile": ("uri", at("meta profile")),
        "_id": ("id", at("id")),
    },
    "Observation": {
        "status": ("status", at("status")),
        "code": ("token", at("code coding")),
        "category": ("token", at("category coding")),
        "combo-code": ("token", at("code coding", "component code coding")),
        "date": ("date", at("effectiveDateTime", "effectivePeriod")),
        "value-quantity": ("quantity", at("valueQuantity")),
        "component-value-quantity": ("quantity", at("component valueQuantity")),
        "subject": ("reference", at("subject reference")),
        "performer": ("reference", at("performer reference")),
        "component-code-value-quantity": ("composite", at("component")),
        "combo-code-value-quantity": ("composite", at("", "component")),
    },
}
SORT_VALUES = {"string": folded, "date": lambda time: span(time)[0], "quantity": lambda amount: amount["value"]}
SORT_VALUES |= {"id": str, "status": str, "token": lambda coding: coding["code"]}
MODIFIERS = {"string": [":exact", ":contains"], "uri": [":below", ":above"], "token": [":not", ":text"]}
MODIFIERS |= {"status": [":not"], "id": [":not"]}


class Resources(random.Random):
    def some(self, make, least=0):
        return [make() for _ in range(self.randint(least, 2))]

    def mostly(self, value):
        return value if self.random() < 0.9 else None

    def coding(self):
        return present(
            system=self.choice(SYSTEMS), code=self.choice(CODES), display=self.mostly(self.choice(NAMES[:9]))
        )

    def concept(self):
        # R4 forbids a component to have the very coding of its Observation.
        return {"coding": [coding | {"version": str(self.random())} for coding in self.some(self.coding, 1)]}

    def link(self):
        return {"reference": f"Patient/{self.choice(PATIENTS)}"}

    def measure(self):
        amount = {"value": float(self.choice(NUMBERS)), "system": "urn:units", "code": self.choice(["g", "m"])}
        return present(code=self.concept(), valueQuantity=self.mostly(amount))

    def effective(self):
        start, end = sorted(self.sample(TIMES[6:], 2), key=span)
        period = self.choice([{"start": start, "end": end}, {"start": self.choice(TIMES)}, {"end": self.choice(TIMES)}])
        return self.choice([{"effectivePeriod": period}, {"effectiveDateTime": self.mostly(self.choice(TIMES))}])

    def patient(self, id):
        names = self.some(lambda: present(family=self.choice(NAMES), given=self.some(lambda: self.choice(NAMES))))
        meta = present(tag=self.some(self.coding), profile=self.sample(PROFILES, self.randint(0, 2)))
        born = self.mostly(self.choice(TIMES[:6]))
        return present(resourceType="Patient", id=id, name=names, birthDate=born, meta=meta)

    def observation(self, id):
        subject = self.mostly(self.link()) or self.choice([None, {"reference": f"Group/{self.choice(PATIENTS)}"}])
        members = {"status": self.mostly("final") or "amended", "subject": subject, "performer": self.some(self.link)}
        members |= {"category": self.some(self.concept), "component": self.some(self.measure)}
        return present(resourceType="Observation", id=id, **members, **self.measure(), **self.effective())


class Values(random.Random):
    """Each method gives a value of a query, and the test for a value of a resource."""

    zone = datetime.UTC

    def id(self, _):
        wanted = self.choice(PATIENTS)
        return wanted, wanted.__eq__

    def status(self, _):
        wanted = self.choice(["final", "final", "amended"])
        return self.choice(["", "http://hl7.org/fhir/observation-status|"]) + wanted, wanted.__eq__

    def reference(self, _):
        wanted = self.choice(["", "Patient/", "Group/"]) + self.choice(PATIENTS)
        return wanted, lambda found: wanted in (found, found.split("/")[1])

    def string(self, modifier):
        text = self.choice(NAMES)[modifier == ":contains" : self.choice([3, None])]
        tests = {":exact": text.__eq__, ":contains": lambda found: folded(text) in folded(found)}
        return escaped(text), tests.get(modifier, lambda found: folded(found).startswith(folded(text)))

    def uri(self, modifier):
        uri = self.choice(PROFILES)
        return uri, {"": uri.__eq__, ":above": uri.startswith, ":below": lambda found: found.startswith(uri)}[modifier]

    def token(self, modifier):
        if modifier == ":text":
            text, test = self.string("")
            return text, lambda found: test(found.get("display", ""))
        system, code = self.choice(SYSTEMS), self.choice(CODES)
        whole = f"{system or ''}|{escaped(code)}", lambda found: (found.get("system"), found["code"]) == (system, code)
        any_code = "urn:one|", lambda found: found.get("system") == "urn:one"
        return self.choice([whole, any_code, (escaped(code), lambda found: found["code"] == code)])

    def date(self, _):
        prefix, text = self.choice(PREFIXES), self.choice(TIMES)

        def test(found):
            (low, high), (start, end) = (as_read(time, self.zone, len(text) <= 10) for time in [found, text])
            inside = start <= low < end and start < high <= end
            results = {"ne": not inside, "gt": high > end, "lt": low < start, "ge": high > start, "le": low < end}
            return (results | {"sa": low >= end, "eb": high <= start}).get(prefix, inside)

        return prefix + text, test

    def quantity(self, _):
        prefix, text = self.choice([*PREFIXES, "ap"]), self.choice(NUMBERS)
        unit = self.choice(["", "||g", "|urn:units|m"])

        def test(found):
            gap, half = Decimal(str(found["value"])) - Decimal(text), Decimal("0.5").scaleb(Decimal(text).as_tuple()[2])
            results = {"gt": gap > 0, "sa": gap > 0, "lt": gap < 0, "eb": gap < 0, "ge": gap >= 0, "le": gap <= 0}
            results |= {"ne": not -half <= gap < half, "ap": abs(gap) <= abs(Decimal(text)) / 10}
            return results.get(prefix, -half <= gap < half) and unit[-1:] in ("", found["code"])

        return prefix + text + unit, test

    def composite(self, _):
        (code, has_code), (amount, has_amount) = self.token(""), self.quantity("")

        def test(found):
            return any(map(has_code, found["code"]["coding"])) and any(map(has_amount, at("valueQuantity")(found)))

        return f"{code}${amount}", test


class Searches(Values):
    def plain(self, type, name=None):
        """A parameter's name and value, and the test for a resource."""
        name = name or self.choice(list(PARAMETERS[type]))
        kind, values = PARAMETERS[type][name]
        if kind != "composite" and self.random() < 0.1:
            missing = self.choice([True, False])
            return f"{name}:missing", str(missing).lower(), lambda resource: missing != bool(values(resource))
        modifier = self.choice(["", "", *MODIFIERS.get(kind, [])])
        texts, tests = zip(*(getattr(self, kind)(modifier) for _ in range(self.choice([1, 1, 1, 2, 3]))), strict=True)

        def matches(resource):
            return any(test(value) for value in values(resource) for test in tests) != (modifier == ":not")

        return name + modifier, ",".join(texts), matches

    def joined(self, type, stored):
        link, other = self.choice(["subject", "performer"]), "Observation" if type == "Patient" else "Patient"
        (name, value, test), links = self.plain(other), at(f"{link} reference")
        others = [resource for resource in stored if resource["resourceType"] == other and test(resource)]
        if type == "Patient":
            named = {target for resource in others for target in links(resource)}
            return f"_has:Observation:{link}:{name}", value, lambda resource: key(resource) in named
        targets = set(map(key, others))
        return f"{link}{self.choice(['', ':Patient'])}.{name}", value, lambda resource: targets & set(links(resource))

    def sort(self, type, found):
        """Sorts in place, and gives the value of `_sort`."""
        name = self.choice([name for name, (kind, _) in PARAMETERS[type].items() if kind in SORT_VALUES])
        (kind, values), descends = PARAMETERS[type][name], self.choice([True, False])

        def place(resource):
            first = sorted(map(SORT_VALUES[kind], values(resource)), reverse=descends)[:1]
            return bool(first) == descends, first

        found.sort(key=place, reverse=descends)
        return "-" * descends + name

    def search(self, stored):
        """A type, a query, and its matches in their order."""
        type, query = self.choice(["Patient", "Observation", "Observation"]), []
        found = [resource for resource in stored if resource["resourceType"] == type]
        dates = ["date"] * 3 if type == "Observation" and self.random() < 0.2 else []
        for wanted in dates or [None] * self.choice([0, 1, 1, 1, 2, 2, 3]):
            name, value, test = self.joined(type, stored) if self.random() < 0.15 else self.plain(type, wanted)
            query.append((name, value))
            found = list(filter(test, found))
        if keys := [self.sort(type, found) for _ in range(self.randint(0, 2))]:
            query.append(("_sort", ",".join(reversed(keys))))
        return type, query, found
