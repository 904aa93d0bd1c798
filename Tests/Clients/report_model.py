"""A simple model of an order and its report. It makes random messages and knows what they mean."""

from hl7_department import message, pid, segment

KEYS = [("LIV^Liver", ""), ("NOD^Nodule", "1"), ("NOD^Nodule", "2"), ("&GDT", ""), ("&IMP", "")]
PDF = "OBX||ED|PDF||^AP^PDF^Base64^AAAA||||||F"
UID = "OBX||ST|113014||2.25.77||||||F"


class Examination:
    def __init__(self, mrn, chance):
        self.mrn, self.chance = mrn, chance
        self.texts, self.addenda, self.has_document, self.versions = {}, [], False, 0
        self.opening = [self.order("NW", "0800"), self.report("F", "0900", [self.write(key, "0900") for key in KEYS])]

    def order(self, control, at):
        self.procedure = [f"K{at}", self.chance.choice([None, f"Knee {at}"])]
        request = segment("OBR", f4="^".join(filter(None, self.procedure)))
        return message("ORM^O01", pid(self.mrn), f"ORC|{control}|P{self.mrn}", request, at=at)

    def report(self, status, at, lines):
        self.versions += 1
        self.has_document |= PDF in lines
        return message("ORU^R01", pid(self.mrn), segment("OBR", f2=f"P{self.mrn}", f25=status), *lines, at=at)

    def write(self, key, at):
        text = f"Größe {at}-{KEYS.index(key)}"
        self.texts[key] = ": ".join([*key[0].split("^")[1:], text])
        return segment("OBX", f2="TX", f3=key[0], f4=key[1], f5=text, f11="F")

    def delete(self, key):
        self.texts.pop(key, None)
        return segment("OBX", f2="TX", f3=key[0], f4=key[1], f11="D")

    def step(self, at):
        """Returns the next message."""
        keys = self.chance.sample(KEYS, self.chance.randint(1, 3))
        beside = self.chance.choice([[], [UID], [PDF]])
        match self.chance.choices(["order", "correct", "delete", "add", "document"], [3, 6, 2, 3, 1])[0]:
            case "order":
                return self.order("XO", at)
            case "correct":
                lines = [self.write(key, at) for key in keys]
            case "delete":
                lines = [self.delete(key) for key in keys]
            case "add":
                self.addenda.append(f"Phoned at {at}.")
                lines = [f"OBX||TX|&ADT||{self.addenda[-1]}"]
            case "document":
                self.texts, lines, beside = {}, [PDF], []
        return self.report("C", at, lines + beside)

    def expected(self):
        """Procedure code, description, findings and impression."""
        findings = [text for key, text in self.texts.items() if key != KEYS[-1]]
        if self.has_document and not self.texts:
            findings = ["[A document is not stored here. Read it in the sending system.]"]
        return [*self.procedure, "\n".join(findings + self.addenda) or None, self.texts.get(KEYS[-1])]
