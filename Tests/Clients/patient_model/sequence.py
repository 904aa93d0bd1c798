"""Does steps to the cluster and to the model. A seed fixes the steps, but not their timing."""

import datetime
import itertools
import random

from hl7_department import message, pid, segment
from imaging_service import MULTIPART, multipart, series
from waiting import until

from patient_model.model import PRICE, Details, Exam, Model, Patient
from patient_model.site import PROCESSES, TABLE, insist
from patient_model.stores import Stores

WEIGHTS = {"order": 5, "scan": 5, "report": 6, "correct": 2, "correct_procedure": 2, "cancel": 2, "pay": 4, "rename": 2}
WEIGHTS |= {"allergy": 2, "note": 2, "watch": 2, "move_visit": 2, "move_order": 2, "merge": 1, "erase": 1}
WEIGHTS |= {"charge_supplies": 2, "pay_by_sql": 2, "resend": 2, "pay_by_dft": 3}
WEIGHTS |= {"change": 4, "overtake_change": 2, "overtake_order": 1, "order_for_twin": 2, "repeat": 3}
# By how many minutes each sender's clock is behind.
LAGS = {"HIS": 0, "WARD": 3, "DESK": 90}
# The board drops a cancelled order after a week.
DAY = f"{datetime.date.today() - datetime.timedelta(days=2):%Y%m%d}"


class Sequence:
    """Each step takes its subject by chance. It returns what it did, or None if nothing fits."""

    def __init__(self, site, seed):
        self.site = site
        self.seed = seed
        self.random = random.Random(seed)
        self.model = Model()
        self.stores = Stores(site, self.model)
        self.numbers = itertools.count(1)
        self.minutes = itertools.count(max(LAGS.values()) + 1)
        self.sent = []
        self.steps = []

    def run(self):
        self.admit(4)
        self.go_on(40)

    def go_on(self, count):
        kills = self.random.sample(range(count), 2)
        for place in range(count):
            if place in kills:
                self.play("kill", PROCESSES[(2 * self.seed + kills.index(place)) % len(PROCESSES)])
            while not self.play(*self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))):
                pass
        self.stores.compare()

    def play(self, name, *arguments):
        self.steps.append(name)
        done = getattr(self, name)(*arguments)
        self.steps[-1:] = [f"{name} {done}"] if done else []
        self.stores.audit()
        return done

    def new(self, prefix):
        """Unique in the cluster, and no part of another one."""
        return f"{prefix}{self.seed}x{next(self.numbers)}x"

    def exam(self, fits=bool):
        exams = [each for each in self.model.kept if fits(each)]
        return self.random.choice(exams) if exams else None

    def patient(self, besides=None):
        return self.random.choice([each for each in self.model.active if each is not besides])

    def sender(self):
        return self.random.choice(list(LAGS))

    def time(self, sender):
        return next(self.minutes) - LAGS[sender]

    def details(self):
        return Details(self.new("Reason"), self.new("Alert"), self.random.choice(["Left", "Right"]))

    def send(self, kind, patient, *segments, sender="HIS", time=None, given="Ada"):
        time = time or self.time(sender)
        person = pid(patient.mrn, f"{patient.name}^{given}||{patient.born}|F")
        text = message(kind, person, *segments, at="{:02}{:02}".format(*divmod(time, 60)), sender=sender)
        self.sent.append(text.replace("|20240715", f"|{DAY}", 1))
        self.site.send(self.sent[-1])
        if kind.startswith("ADT"):
            patient.stated_at = time

    def send_order(self, exam, control, details, **how):
        visit = segment("PV1", f2="O", f19=exam.visit)
        fields = {"f31": details.reason and f"^{details.reason}", "f13": details.alert, "f46": details.side}
        fields["f23"] = str(PRICE) if control == "NW" else None
        stated = request(exam, exam.code, **{name: text for name, text in fields.items() if text})
        self.send("ORM^O01", exam.patient, visit, f"ORC|{control}|P{exam.accession}^HIS", stated, **how)

    def send_result(self, exam, status, text=None, before=(), sender="HIS", **fields):
        lines = [segment("OBX", f2="TX", f3="IMP", f5=text, f11=status)] if text else []
        self.send("ORU^R01", exam.patient, *before, request(exam, exam.code, f25=status, **fields), *lines, sender=sender)

    def post(self, exam, kind, code, amount):
        """The billing system may send the line again in a new message."""
        line = segment("FT1", f2=self.new("T"), f6=kind, f7=code, f11=str(amount))
        for _ in range(self.random.choice([1, 2])):
            self.send("DFT^P03", exam.patient, f"ORC|RE|P{exam.accession}^HIS", line)

    def await_images(self, patient):
        """Images that arrive after their order was cancelled or moved rightly go to review."""
        count = sum(exam.series for exam in self.model.exams if exam.patient is patient)
        until(lambda: sum(int(item["seriesCount"]["N"]) for item in self.site.items(patient.id, "IMAGES")) == count, 60)

    def admit(self, count):
        for year in range(1950, 1950 + count):
            patient = Patient(self.new("M"), self.new("Name"), f"{year}0102")
            self.send("ADT^A28", patient)
            self.model.patients.append(patient)
        for patient in self.model.patients:
            ((patient.id,),) = until(lambda mrn=patient.mrn: self.site.sql("SELECT patient_id FROM patient WHERE mrn = :mrn", mrn=mrn))

    def kill(self, name):
        self.site.kill(name)
        return name

    def watch(self):
        self.stores.watch()
        return "the board"

    def repeat(self):
        """Any earlier message arrives once more."""
        if self.sent:
            text = self.random.choice(self.sent)
            self.site.send(text)
            return text.split("\r")[0]

    def new_exam(self, patient):
        visits = [exam.visit for exam in self.model.exams if exam.patient is patient]
        # A visit with many orders is too large for one move.
        visit = self.random.choice([self.new("V"), *(each for each in visits if visits.count(each) == 1)])
        exam = Exam(self.new("A"), patient, visit, self.new("X"), f"2.25.{self.seed}.{next(self.numbers)}")
        self.model.exams.append(exam)
        return exam

    def order(self, patient=None, details=None, given="Ada"):
        exam = self.new_exam(patient or self.patient())
        exam.details = details or self.details()
        exam.said["HIS"] = exam.details
        self.send_order(exam, "NW", exam.details, given=given)
        return f"{exam.accession} {exam.code} for {exam.patient.mrn} in {exam.visit}"

    def order_for_twin(self):
        done = self.order(given="Eva")
        self.model.exams[-1].doubts.add("OTHER_PERSON")
        return done

    def change(self, exam=None, sender=None):
        if exam := exam or self.exam(lambda each: each.is_open):
            sender, details = sender or self.sender(), self.details()
            time = self.time(sender)
            self.send_order(exam, "XO", details, sender=sender, time=time)
            self.model.change(exam, details, sender, time)
            return f"{exam.accession} by {sender} at {time}: {details}"

    def overtake_change(self):
        """A sender's two changes arrive in the wrong order. The one that it wrote last counts."""
        if exam := self.exam(lambda each: each.is_open):
            sender = self.sender()
            time = self.time(sender)
            done = self.change(exam, sender)
            self.send_order(exam, "XO", self.details(), sender=sender, time=time)
            return done

    def overtake_order(self):
        """A change arrives before the message that places its order."""
        exam, time = self.new_exam(self.patient()), self.time("HIS")
        done, details = self.change(exam), self.details()
        self.send_order(exam, "NW", details, time=time)
        if "HIS" not in exam.said:
            self.model.hear(exam, details, "HIS")
        return f"{done}, {exam.code} for {exam.patient.mrn} in {exam.visit}"

    def scan(self, exam=None):
        if exam := exam or self.exam(lambda each: each.status != "CANCELLED"):
            patient = exam.patient
            person = {"PatientID": patient.mrn, "PatientName": f"{patient.name}^Ada", "PatientBirthDate": patient.born}
            files = multipart(series(StudyInstanceUID=exam.study, AccessionNumber=exam.accession, **person))
            assert self.site.call("imaging", "POST", "studies", data=b"".join(files), headers=MULTIPART)
            self.model.scan(exam)
            return exam.accession

    def report(self):
        if exam := self.exam(lambda each: not each.texts):
            return self.sign(exam, "F")

    def correct(self, sender=None):
        """The first correction follows the final report by its status, so any clock will do."""
        if exam := self.exam(lambda each: each.status == "COMPLETED"):
            return self.sign(exam, "C", sender=sender or (self.sender() if len(exam.texts) == 1 else "HIS"))

    def correct_procedure(self):
        if exam := self.exam(lambda each: each.status == "COMPLETED"):
            price = self.random.choice([PRICE, 650, None])
            self.model.correct_procedure(exam, self.new("X"), price)
            return f"{self.sign(exam, 'C', f23=str(price or ''))} for {price}"

    def sign(self, exam, status, sender="HIS", **fields):
        text = self.new("Text")
        self.send_result(exam, status, text, sender=sender, **fields)
        self.model.report(exam, text)
        return f"{exam.accession} {exam.code} {text} by {sender}"

    def cancel(self, exam=None):
        if exam := exam or self.exam(lambda each: each.status == "COMPLETED"):
            self.await_images(exam.patient)
            self.send_result(exam, "X")
            self.model.cancel(exam)
            return exam.accession

    def resend(self):
        """A withdrawn report comes again under another patient."""
        if exam := self.exam(lambda each: each.texts and not each.series):
            if exam.status == "COMPLETED":
                self.cancel(exam)
            self.model.resend(exam, self.patient(besides=exam.patient), self.new("Text"))
            exam.visit = self.new("V")
            self.send_result(exam, "F", exam.text, before=[segment("PV1", f2="O", f19=exam.visit)])
            return f"{exam.accession} {exam.text} for {exam.patient.mrn}"

    def charge_supplies(self):
        """They may cost as much as the examination."""
        if exam := self.exam(lambda each: each.texts and len(self.model.unsettled(each)) < 2):
            code, amount = self.new("S"), self.random.choice([30, PRICE])
            self.post(exam, "CG", code, amount)
            self.model.charge(exam, code, amount)
            return f"{exam.accession} {code} {amount}"

    def pay_by_dft(self):
        """All that is due, or a part."""
        if exam := self.exam(lambda each: self.model.balance(each) > 0):
            amount = self.random.choice([10, self.model.balance(exam)])
            self.post(exam, "PY", "", amount)
            self.model.pay(exam, amount)
            return f"{exam.accession} {amount}"

    def item_of(self, charge):
        bill = self.site.items(charge.patient.id, "BILLING")
        credited = [each["credits"] for each in bill if "credits" in each]
        unsettled = [each for each in bill if not {"credits", "entryKind"} & set(each) and each["transactionId"] not in credited]
        (item,) = [each for each in unsettled if each["procedureCode"]["S"] == charge.code]
        return item

    def pay_by_sql(self):
        if exam := self.exam(self.model.unsettled):
            charge = self.random.choice(self.model.unsettled(exam))
            update = "UPDATE billing_ledger SET payment_status = 'PAID' WHERE transaction_id = :id RETURNING 1"
            transaction = self.item_of(charge)["transactionId"]["S"]
            until(lambda: self.site.sql(update, id=transaction), 60)
            charge.is_paid_by_sql = True
            return f"{exam.accession} {charge.code}"

    def pay(self):
        if exam := self.exam(lambda each: self.model.owed(each) and self.model.owed(each).status == "PENDING"):
            charge = self.model.owed(exam)
            item = self.item_of(charge)
            update = {"UpdateExpression": "SET paymentStatus = :s", "ExpressionAttributeValues": {":s": {"S": "PAID"}}}
            insist(lambda: self.site.client.update_item(TableName=TABLE, Key={"PK": item["PK"], "SK": item["SK"]}, **update))
            charge.status = "PAID"
            return exam.accession

    def rename(self, sender=None):
        patient, sender = self.patient(), sender or self.sender()
        time = self.time(sender)
        self.model.rename(patient, self.new("Name"), time)
        self.send("ADT^A31", patient, sender=sender, time=time)
        return f"{patient.mrn} {patient.name} by {sender} at {time}"

    def allergy(self):
        patient, agent = self.patient(), self.new("Agent")
        self.send("ADT^A31", patient, f"AL1|1|DA|{agent}^{agent}|SV")
        patient.allergies.add(agent)
        return f"{patient.mrn} {agent}"

    def note(self, patient=None):
        patient, name = patient or self.patient(), self.new("note")
        subject = f"Patient/ris-{patient.id}"
        until(lambda: self.site.call("fhir", "GET", subject))
        self.site.call("fhir", "PUT", f"Condition/{name}", json={"resourceType": "Condition", "id": name, "subject": {"reference": subject}})
        patient.notes.add(name)
        return f"{patient.mrn} {name}"

    def move_visit(self):
        if exam := self.exam():
            return self.move([each for each in self.model.exams if each.visit == exam.visit], f"||||{exam.visit}")

    def move_order(self):
        if exam := self.exam():
            exam.visit = self.new("V")
            return self.move([exam], "", segment("PV1", f2="O", f19=exam.visit), f"ORC|XO|P{exam.accession}^HIS")

    def move(self, exams, visit, *segments):
        wrong = exams[0].patient
        right = self.patient(besides=wrong)
        self.await_images(wrong)
        self.send("ADT^A45", right, f"MRG|{wrong.mrn}^^^GENERAL^MR{visit}", *segments)
        for exam in exams:
            self.model.move(exam, right)
        return f"{' '.join(exam.accession for exam in exams)} from {wrong.mrn} to {right.mrn}"

    def merge(self, prior=None, survivor=None):
        if len(self.model.active) > 2:
            prior = prior or self.patient()
            survivor = survivor or self.patient(besides=prior)
            self.await_images(prior)
            self.send("ADT^A40", survivor, f"MRG|{prior.mrn}^^^GENERAL^MR")
            self.model.merge(prior, survivor)
            return f"{prior.mrn} into {survivor.mrn}"

    def erase(self):
        if len(self.model.active) > 2:
            patient = self.patient()
            self.site.erase(patient.id)
            self.model.erase(patient)
            # A message that came again would make a new chart.
            self.sent.clear()
            return patient.mrn


def request(exam, code, **more):
    return segment("OBR", f2=f"P{exam.accession}^HIS", f4=f"{code}^Exam {code}", f16="7^Heron^Bo", f18=exam.accession, f24="CT", **more)
