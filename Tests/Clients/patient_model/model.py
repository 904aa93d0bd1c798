"""What a department knows of a few patients, and the facts that each store must show of them."""

from dataclasses import dataclass, field, replace

PRICE = 120


@dataclass(frozen=True)
class Details:
    """What an order tells the staff at the scanner."""

    reason: str | None = None
    alert: str | None = None
    side: str | None = None


@dataclass(eq=False)
class Patient:
    mrn: str
    name: str
    born: str
    # Gantry chooses it.
    id: str = ""
    survivor: "Patient | None" = None
    is_erased: bool = False
    allergies: set[str] = field(default_factory=set)
    # The ids of resources that a FHIR client has stored.
    notes: set[str] = field(default_factory=set)
    # The time of the last ADT message, by its sender's clock.
    stated_at: int = 0
    doubts: set[str] = field(default_factory=set)


@dataclass(eq=False)
class Exam:
    accession: str
    patient: Patient
    visit: str
    code: str
    study: str
    status: str = "PENDING"
    price: int | None = PRICE
    details: Details = Details()
    # The time of the last change of its details, by its sender's clock.
    changed_at: int = 0
    # What each sender has last said.
    said: dict[str, Details] = field(default_factory=dict)
    doubts: set[str] = field(default_factory=set)
    series: int = 0
    # The signed versions of its report.
    texts: list[str] = field(default_factory=list)
    # The charges that its cancellation has undone.
    credited: list["Charge"] = field(default_factory=list)

    @property
    def is_open(self):
        return self.status in ("PENDING", "IN_PROGRESS")

    @property
    def report(self):
        if not self.texts:
            return None
        return "AMENDED" if len(self.texts) > 1 or self.status == "CANCELLED" else "FINAL"

    @property
    def text(self):
        """A withdrawn report has no text."""
        return self.texts[-1] if self.status == "COMPLETED" else None


@dataclass(eq=False)
class Charge:
    exam: Exam
    patient: Patient
    code: str
    amount: int
    status: str = "PENDING"
    # Only a payment has this. Its amount is 0.
    paid: int | None = None
    # Its order has moved to another patient.
    is_left_behind: bool = False
    # A credit and the charge that it undoes.
    is_settled: bool = False
    # The table does not learn of it.
    is_paid_by_sql: bool = False

    @property
    def status_in_sql(self):
        return "PAID" if self.is_paid_by_sql else self.status


class Model:
    def __init__(self):
        self.patients, self.exams, self.charges = [], [], []
        # The ledger keeps who the patient was when an order ended.
        self.endings = []

    @property
    def active(self):
        return [each for each in self.patients if not each.survivor and not each.is_erased]

    @property
    def kept(self):
        return [exam for exam in self.exams if not exam.patient.is_erased]

    def heirs(self, mrn):
        """This number, and those that its patient was merged into."""
        (patient,) = [each for each in self.patients if each.mrn == mrn]
        return [mrn, *(self.heirs(patient.survivor.mrn) if patient.survivor else [])]

    def bill(self, exam):
        return [each for each in self.charges if each.exam is exam and not each.is_left_behind]

    def unsettled(self, exam):
        return [each for each in self.bill(exam) if each.amount and not each.is_settled]

    def owed(self, exam):
        """The charge for the examination itself."""
        return next((each for each in self.unsettled(exam) if each.code == exam.code), None)

    def balance(self, exam):
        """Without the payments by SQL."""
        return sum(each.amount - (each.paid or 0) for each in self.bill(exam))

    def charge(self, exam, code, amount):
        if exam.status == "CANCELLED":
            exam.doubts.add("HELD_CHARGE")
        elif amount:
            self.charges.append(Charge(exam, exam.patient, code, amount))
        self.mark_if_covered(exam)

    def pay(self, exam, amount):
        self.charges.append(Charge(exam, exam.patient, exam.code, 0, "PAID", paid=amount))
        self.mark_if_covered(exam)

    def mark_if_covered(self, exam):
        if any(each.paid for each in self.bill(exam)) and self.balance(exam) <= 0:
            for each in self.bill(exam):
                each.status = "PAID"

    def rename(self, patient, name, time):
        """The message that arrives later counts. If the clocks say otherwise, that is a doubt."""
        if time < patient.stated_at:
            patient.doubts.add("DISPUTED_IDENTITY")
        patient.name = name

    def change(self, exam, details, sender, time):
        """Like a new name. But a change follows the message that placed the order, whatever their times."""
        repeats_old_side = sender in exam.said and exam.said[sender].side == details.side != exam.details.side
        if time < exam.changed_at or repeats_old_side:
            exam.doubts.add("DISPUTED_ORDER")
        exam.details, exam.changed_at = replace(details, alert=exam.details.alert), time
        self.hear(exam, details, sender)

    def hear(self, exam, details, sender):
        """The alerts of several senders add up."""
        kept = [exam.details.alert] if any(each.alert for name, each in exam.said.items() if name != sender) else []
        exam.details = replace(exam.details, alert="; ".join([*kept, details.alert]))
        exam.said[sender] = details

    def scan(self, exam):
        exam.series += 1
        if exam.status == "PENDING":
            exam.status = "IN_PROGRESS"

    def report(self, exam, text):
        if not exam.texts:
            self.end(exam, "COMPLETED")
            self.charge(exam, exam.code, exam.price)
        exam.texts.append(text)

    def correct_procedure(self, exam, code, price):
        """Price and side belong to the former procedure."""
        if former := self.owed(exam):
            self.credit(former)
        if exam.details.side:
            exam.doubts.add("LOST_SIDE")
        exam.code, exam.price, exam.details = code, price, replace(exam.details, side=None)
        self.charge(exam, code, price)

    def cancel(self, exam):
        self.end(exam, "CANCELLED")
        exam.doubts.discard("LOST_SIDE")
        exam.credited = self.unsettled(exam)
        for charge in exam.credited:
            self.credit(charge)
        self.mark_if_covered(exam)

    def resend(self, exam, patient, text):
        self.move(exam, patient)
        # The order is a new item of this chart, so the ledger sees no change of its status.
        exam.status = "COMPLETED"
        self.charges += [Charge(exam, patient, each.code, each.amount) for each in exam.credited]
        exam.texts.append(text)

    def end(self, exam, status):
        exam.status = status
        self.endings.append((exam.patient.mrn, status))

    def credit(self, charge):
        charge.is_settled = True
        self.charges.append(Charge(charge.exam, charge.patient, charge.code, -charge.amount, is_settled=True))

    def move(self, exam, patient):
        charges = self.unsettled(exam)
        for charge in charges:
            self.credit(charge)
        self.mark_if_covered(exam)
        for each in self.bill(exam):
            each.is_left_behind = True
        exam.patient = patient
        exam.doubts.discard("OTHER_PERSON")
        self.charges += [Charge(exam, patient, each.code, each.amount) for each in charges]

    def merge(self, prior, survivor):
        for each in self.exams + self.charges:
            if each.patient is prior:
                each.patient = survivor
        survivor.allergies |= prior.allergies
        survivor.notes |= prior.notes
        survivor.doubts |= prior.doubts
        prior.survivor = survivor

    def erase(self, patient):
        patient.is_erased = True
        for prior in self.patients:
            if prior.survivor is patient:
                self.erase(prior)

    def board(self):
        for exam in self.kept:
            yield "card", exam.patient.mrn, exam.patient.name, exam.accession, exam.code, exam.status, exam.report, exam.series
            yield "found order", exam.patient.mrn, exam.accession, exam.code, exam.status
        for patient in self.active:
            yield "found", patient.mrn, patient.name
            yield from (("allergy", patient.mrn, each) for each in patient.allergies)

    def sql(self):
        yield from (("patient", each.mrn, each.name) for each in self.active)
        yield from (("merged", each.mrn, each.survivor.mrn) for each in self.patients if each.survivor and not each.is_erased)
        for exam in self.kept:
            yield "order", exam.patient.mrn, exam.code, exam.status, exam.details.reason
            if exam.series:
                yield "study", exam.patient.mrn, exam.code, exam.series
            if exam.report:
                yield "report", exam.patient.mrn, exam.code, exam.report, exam.text
        # Bill and ledger outlast an erasure.
        yield from (("bill", each.patient.mrn, each.code, each.amount, each.paid, each.status_in_sql) for each in self.charges)
        yield from (("ledger", *each) for each in self.endings)

    def doubts(self):
        yield from ((patient.mrn, None, kind) for patient in self.active for kind in patient.doubts)
        for exam in self.kept:
            yield from ((exam.patient.mrn, exam.code, kind) for kind in exam.doubts)
            if exam.status == "COMPLETED" and not exam.price:
                yield exam.patient.mrn, exam.code, "NO_PRICE"

    def table(self):
        yield from ((exam.patient.mrn, exam.accession, exam.details) for exam in self.kept)

    def worklist(self):
        for exam in self.kept:
            if exam.is_open:
                yield exam.patient.mrn, f"{exam.patient.name}^Ada", exam.accession, exam.details, "OTHER_PERSON" in exam.doubts

    def pdfs(self):
        for exam in self.kept:
            for text in exam.texts:
                details = [exam.patient.name, exam.code] if text == exam.text else ["outdated"]
                yield exam.patient.mrn, exam.accession, text, *details

    def fhir(self):
        statuses = {"COMPLETED": "completed", "CANCELLED": "revoked"}
        for patient in self.active:
            yield patient.mrn, "Patient", patient.name
            yield from ((patient.mrn, "AllergyIntolerance", each) for each in patient.allergies)
            yield from ((patient.mrn, "Condition", each) for each in patient.notes)
        yield from ((each.mrn, "replaced") for each in self.patients if each.survivor and not each.is_erased)
        for exam in self.kept:
            mrn = exam.patient.mrn
            yield mrn, "ServiceRequest", exam.accession, exam.code, statuses.get(exam.status, "active")
            if exam.series:
                yield mrn, "ImagingStudy", exam.accession, exam.series
            if exam.report:
                status = exam.report.lower() if exam.text else "entered-in-error"
                yield mrn, "DiagnosticReport", exam.accession, exam.code, status, exam.text

    def dicomweb(self):
        for exam in self.kept:
            person = exam.patient.mrn, exam.patient.name, exam.patient.born
            if exam.series:
                yield "found", exam.patient.mrn, exam.accession, *person, exam.series
            yield from [("instance", exam.accession, *person)] * exam.series
