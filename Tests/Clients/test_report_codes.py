"""`gantry fhir codes` with the tables of a site. FHIRTests has the cases of the rules."""

import csv
import json
import subprocess

import pytest
from clusters import BINARY, ROOT

HEADER = "concept,kind,phrases,site,within,system,code,side,status\n"


def run(folder, texts, tables):
    arguments = []
    for number, table in enumerate(tables):
        (folder / f"{number}.csv").write_bytes(table if isinstance(table, bytes) else (HEADER + table).encode())
        arguments += ["--terms", f"{number}.csv"]
    for number, text in enumerate(texts):
        (folder / f"{number}.txt").write_text(text)
        arguments.append(f"{number}.txt")
    return subprocess.run([BINARY, "fhir", "codes", "--json", *arguments], cwd=folder, capture_output=True, text=True, timeout=120)


def found(folder, texts, *tables):
    done = run(folder, texts, tables)
    assert done.returncode == 0, done.stderr
    return [[each for each in json.loads(line)["mentions"] if each["kind"] != "anatomy"] for line in done.stdout.splitlines()]


def codes(folder, text, *tables):
    return [{code["code"] for code in mention["codes"]} for mention in found(folder, [text], *tables)[0]]


def test_each_file_gets_its_mentions_with_traits_and_spans(tmp_path):
    texts = ["Größe 🫁.\r\nNo left pneumothorax.", "History of tuberculosis.", "Her mother has emphysema."]
    (denied,), (past,), (family,) = found(tmp_path, texts)
    assert (denied["concept"], denied["certainty"], denied["side"]) == ("Pneumothorax", "absent", "left")
    assert texts[0][denied["begin"] : denied["end"]] == denied["text"] == "pneumothorax"
    assert {"system": "http://hl7.org/fhir/sid/icd-10-cm", "code": "J93.9"}.items() <= denied["codes"][0].items()
    assert (denied["historical"], denied["otherPerson"], past["historical"], family["otherPerson"]) == (False, False, True, True)


def test_the_tags_of_word_do_not_end_a_sentence(tmp_path):
    ((mention,),) = found(tmp_path, ["<html><p>No<o:p></o:p> <st1:p>pneumothorax</st1:p>.</p>"])
    assert (mention["concept"], mention["certainty"]) == ("Pneumothorax", "absent")


def test_later_tables_add_replace_and_switch_off(tmp_path):
    first = "Chest CT,,,,,CPT,00000\nascites,,,,,ICD-10-CM,R18.0\nCyst of spleen,finding,cyst,Spleen,,urn:site,1\n"
    second = "Cough,,,,,,,,off\nPneumothorax,,ptx,,,,,,off\nPneumothorax,,,,,SNOMED CT,,,off\nCyst of spleen,,,,,urn:site,2\n"
    text = "Chest CT. Ascites. Cyst in the spleen. Renal cyst. Cough. PTX. Pneumothorax."
    assert codes(tmp_path, text, first, second) == [{"24627-2", "00000"}, {"R18.0", "389026000"}, {"2"}, {"N28.1", "722223000"}, {"J93.9"}]


@pytest.mark.parametrize(("encoding", "separator"), [("utf-8-sig", ","), ("utf-16", "\t"), ("utf-8", ";")])
def test_tables_as_spreadsheets_save_them(tmp_path, encoding, separator):
    table = "Our terms\r\nConcept,Kind,Phrases,System,Code\r\nKienböck,Finding,Kienböck {disease|},urn:site,7\r\n"
    assert codes(tmp_path, "KIENBO\u0308CK DISEASE", table.replace(",", separator).encode(encoding)) == [{"7"}]


def test_the_name_of_a_table_tells_its_encoding(tmp_path):
    table = "concept,kind,phrases,system,code\nKienböck,finding,Kienböck,urn:site,7\n".encode("cp1252")
    assert "0.csv, line 2: The text is not UTF-8" in run(tmp_path, ["Kienböck."], [table]).stderr
    named = (tmp_path / "0.csv").rename(tmp_path / "0.encoding=windows-1252.csv")
    command = [BINARY, "fhir", "codes", "--terms", named, tmp_path / "0.txt"]
    assert "urn:site 7" in subprocess.run(command, capture_output=True, text=True, timeout=120, check=True).stdout


def test_a_bad_table_is_refused_with_its_line(tmp_path):
    done = run(tmp_path, ["Cough."], ["\nCuogh,,hack"])
    assert done.returncode != 0
    assert "0.csv, line 3: The concept 'Cuogh' is unknown" in done.stderr


def test_the_shipped_table_keeps_to_its_licences():
    rows = list(csv.DictReader((ROOT / "Sources/Radiology/CReportCodes/data/codes.csv").read_text().splitlines()))
    assert {row["system"] for row in rows} == {"", "ICD-10-CM", "SNOMED CT", "RxNorm", "LOINC"}
    assert all(row["display"] for row in rows if row["system"] == "LOINC")
