"""The ledger only grows, and the seed's two queries give the right sums."""

from decimal import Decimal

import pytest
from billing_office import DAY, Account, command, line, unique
from clusters import BINARY
from imaging_service import series
from patient_model.site import Site
from pydicom.uid import generate_uid
from scanner import Scanner, images, labels
from waiting import eventually, until


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with Site(BINARY, tmp_path_factory.mktemp("ledger")) as site:
        yield site
        assert site.sql("SELECT reason FROM gantry_dead_letters") == []
        site.check()


@pytest.fixture
def ada(site):
    return Account(site)


@pytest.fixture
def scanner(site):
    return Scanner(site.region["imaging"]["dicom"])


@pytest.fixture
def load_prices(site, tmp_path):
    def load(*lines):
        (tmp_path / "prices.csv").write_text("\n".join(["code,price,agent,unit", *lines]))
        command(site, "prices", "load", tmp_path / "prices.csv")

    yield load
    command(site, "prices", "clear")


def test_a_correction_leaves_a_payment_by_sql_with_its_amount(ada):
    ada.examine(400).pay_by_sql(400)
    former = ada.correct(650)
    ada.expect_ledger((former, 400, "PAID"), (former, -400, "PENDING"), (ada.code, 650, "PENDING"))
    ada.expect_doubts()
    ada.expect_sums(650, (400, 400, 0))
    assert ada.rows("charge_amount", "billing_unsettled_credit") == [(-400,)]


def test_a_dft_leaves_a_payment_by_sql_with_its_amount(ada):
    ada.examine(400).pay_by_sql(400)
    charge = line("CG", 900, ada.code)
    ada.post(charge)
    ada.post(charge)
    ada.expect_ledger((ada.code, 400, "PAID"), (ada.code, -400, "PENDING"), (ada.code, 900, "PENDING"))
    ada.expect_sums(900, (400, 400, 0))


def test_contrast_at_the_price_of_the_examination_is_a_second_entry(ada):
    ada.examine(150).post(line("CG", 150, "Q9967"))
    ada.expect_ledger((ada.code, 150, "PENDING"), ("Q9967", 150, "PENDING"))
    ada.expect_doubts()
    ada.expect_sums(300)


def test_the_radiologists_reading_is_a_second_entry(ada):
    ada.examine(400).post(line("CG", 80, f25=ada.code, f26="26"))
    entries = "charge_amount, kind, procedure_code, modifiers"
    eventually(lambda: ada.rows(entries, "billing_entry"), [(80, "CHARGE", ada.code, "26"), (400, "CHARGE", ada.code, None)])
    ada.expect_doubts()
    ada.expect_sums(480)


def test_a_new_procedure_without_a_price_is_credited_and_waits_for_one(site, ada):
    former = ada.examine(1800).correct()
    credited = (former, 1800, "PENDING"), (former, -1800, "PENDING")
    ada.expect_ledger(*credited)
    ada.expect_sums(0)
    command(site, "doubts", "apply", *ada.expect_doubts("NO_PRICE"), "--amount", "300")
    ada.expect_ledger(*credited, (ada.code, 300, "PENDING"))
    ada.expect_doubts()
    ada.expect_sums(300)


def test_an_order_that_changes_before_its_examination_loses_its_price(ada):
    ada.order(1800)
    ada.code = unique("X")
    ada.order(control="XO")
    ada.report()
    ada.expect_doubts("NO_PRICE")
    ada.expect_sums(0)
    ada.expect_ledger()


def test_a_charge_for_a_cancelled_order_waits_for_a_person(site, ada):
    ada.order(400)
    ada.order(control="CA")
    ada.post(line("CG", 60, "Q9967", f4=DAY))
    (held,) = ada.expect_doubts("HELD_CHARGE")
    eventually(lambda: ada.rows("kind", "radiology_doubt"), [("HELD_CHARGE",)])
    ada.expect_ledger()
    command(site, "doubts", "apply", held)
    ada.expect_ledger(("Q9967", 60, "PENDING"))
    ada.expect_doubts()
    ada.expect_sums(None)


def test_a_wrong_worklist_entry_is_reopened_and_credited_once_its_study_is_reassigned(site, ada, scanner):
    bo, step = Account(site, "Birch^Bo"), generate_uid()
    ada.order(400)
    bo.order(250)
    entry = until(lambda: scanner.entry(ada.accession))
    assert [scanner.begin(step, entry), scanner.store(*images(entry, 1)), scanner.end(step)] == [0, 0, 0]
    ada.expect_sums(400)
    eventually(lambda: ada.rows("count(*)", "imaging_match"), [(1,)])
    assert scanner.entry(ada.accession) is None

    command(site, "imaging", "review", "--undo", entry.StudyInstanceUID)
    ada.expect_doubts("TAKEN_OFF", "WITHOUT_IMAGES")
    command(site, "imaging", "review", "--assign", entry.StudyInstanceUID, "--patient", bo.mrn, "--order", bo.accession, "--force")
    until(lambda: scanner.entry(ada.accession))
    ada.expect_ledger((ada.code, 400, "PENDING"), (ada.code, -400, "PENDING"))
    ada.expect_doubts()
    ada.expect_sums(None)
    bo.report()
    bo.expect_sums(250)

    # Her own examination is billed once.
    step, entry = generate_uid(), scanner.entry(ada.accession)
    assert [scanner.begin(step, entry), scanner.end(step)] == [0, 0]
    ada.expect_sums(400)


def test_a_payment_stays_with_its_patient_when_the_order_moves(site, ada):
    bo = Account(site, "Birch^Bo")
    ada.examine(400).pay_by_sql(400)
    bo.take_order(ada)
    ada.expect_ledger((ada.code, 400, "PAID"), (ada.code, -400, "PENDING"))
    bo.expect_ledger((bo.code, 400, "PENDING"))
    joined = "radiology_order JOIN billing_ledger USING (order_id, patient_id)"
    assert ada.rows("order_status, payment_status", joined) == [("CANCELLED", "PAID"), ("CANCELLED", "PENDING")]
    assert bo.rows("order_status, payment_status", joined) == [("COMPLETED", "PENDING")]
    # The month has her payment until the office refunds it.
    ada.expect_sums(None, (400, 400, 0))
    bo.expect_sums(400, (400, 400, 0))


def test_a_charge_is_paid_once_payments_and_adjustments_cover_it(ada):
    ada.examine(400)
    insurers = line("PY", 250, f14="PLAN")
    ada.post(insurers, line("AJ", 100))
    ada.post(insurers)
    posted = (ada.code, 0, "PAID"), (ada.code, -100, "ADJUSTED")
    ada.expect_ledger((ada.code, 400, "PENDING"), *posted)
    ada.expect_sums(300, (0, 250, 0))
    ada.post(line("PY", 50))
    ada.expect_ledger((ada.code, 400, "PAID"), *posted, (ada.code, 0, "PAID"))
    assert ada.rows("kind", "billing_entry") == [("ADJUSTMENT",), ("CHARGE",), ("PAYMENT",), ("PAYMENT",)]
    ada.expect_doubts()
    ada.expect_sums(300, (400, 250, 50))


def test_a_cancelled_examination_is_overpaid_until_its_refund(ada):
    ada.examine(400).post(line("PY", 400))
    ada.expect_sums(400, (400, 0, 400))
    ada.report("X")
    ada.expect_doubts("OVERPAID")
    ada.post(line("PY", -400))
    ada.expect_doubts()
    ada.expect_sums(None, (0, 0, 0))


def test_a_price_list_prices_an_order_and_its_contrast(ada, scanner, load_prices):
    load_prices(f"{ada.code},310.00,,", "Q9967,0.42,iohexol,ml")
    ada.order()
    entry = until(lambda: scanner.entry(ada.accession))
    for image in series(2, **labels(entry), ContrastBolusAgent="Iohexol 350", ContrastBolusVolume=80):
        assert scanner.store(image) == 0
    ada.report()
    ada.expect_ledger((ada.code, 310, "PENDING"), ("Q9967", Decimal("33.60"), "PENDING"))
    ada.post(line("PY", "343.60", f14="PLAN"))
    ada.expect_doubts()
    ada.expect_sums(Decimal("343.60"), (Decimal("343.60"), Decimal("343.60"), 0))


def test_what_the_price_list_lacks_is_billed_once_a_new_list_has_it(site, ada, scanner, load_prices):
    load_prices("70450,310.00,,")
    ada.order()
    entry = until(lambda: scanner.entry(ada.accession))
    ada.report()
    assert scanner.store(*series(**labels(entry), ContrastBolusAgent="Gadobutrol", ContrastBolusVolume=7.5)) == 0
    doubts = ada.expect_doubts("NO_PRICE", "UNPRICED_CONTRAST")
    ada.expect_sums(0)
    load_prices(f"{ada.code},500,,", "A9585,90,gadobutrol,")
    command(site, "doubts", "apply", *doubts)
    ada.expect_ledger((ada.code, 500, "PENDING"), ("A9585", 90, "PENDING"))
    ada.expect_doubts()
    ada.expect_sums(590)
