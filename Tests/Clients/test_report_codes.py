"""The rules that find concepts in reports, and the tables that give them codes."""

import csv
import json
import subprocess
from pathlib import Path

import pytest
from conftest import BINARY, ROOT

LINES = Path(__file__).with_name("report_codes.txt").read_text().splitlines()
CASES = dict(map(str.strip, line.replace("\\n", "\n").split("=>")) for line in LINES if line and line[0] != "#")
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


def summary(mention):
    marks = [mention["certainty"], mention.get("side"), *(name for name in ["historical", "otherPerson"] if mention[name])]
    listed = ", ".join(mark for mark in marks if mark not in ["present", None])
    return mention["concept"] + (f" ({listed})" if listed else "")


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_sentences_give_their_mentions_and_spans(tmp_path, line_end):
    texts = [text.replace("\n", line_end) for text in CASES]
    results = found(tmp_path, texts)
    assert {text: "; ".join(map(summary, mentions)) for text, mentions in zip(CASES, results, strict=True)} == CASES
    for text, mentions in zip(texts, results, strict=True):
        assert [text[each["begin"] : each["end"]] for each in mentions] == [each["text"] for each in mentions]


def test_number_and_side_choose_the_code(tmp_path):
    text = "Lung nodule. Lung nodules. Left ovarian cyst. Bilateral ovarian cysts."
    assert codes(tmp_path, text) == [{"R91.1", "427359005"}, {"R91.8", "445249002"}, {"N83.202", "79883001"}, {"N83.209", "79883001"}]


def test_cause_and_course_choose_the_code(tmp_path):
    cases = {
        "Traumatic left subdural hemorrhage.": "S06.5",
        "INDICATION: Status post fall.\nFINDINGS: Subdural hematoma.": "S06.5",
        "History of fall. Subarachnoid hemorrhage.": "S06.6",
        "No history of trauma. Subdural hemorrhage.": "I62.00",
        "Remote trauma. The shift falls within 2 mm. Subdural hemorrhage.": "I62.00",
        "Fall. Non-traumatic subarachnoid hemorrhage.": "I60.9",
        "Acute pulmonary edema.": "J81.0",
        "Pulmonary edema, acute.": "J81.0",
        "Acute on chronic pulmonary edema.": "J81.0 J81.1",
        "Pulmonary edema with chronic changes.": "J81",
        "Acute fracture and pulmonary edema.": "J81",
        "Pneumothorax after biopsy.": "J95.811",
        "Chronic cerebellar infarct. Large MCA infarct.": "Z86.73 I63.9",
        "Chronic thrombus in the left femoral vein.": "I82.5",
        "Malignant left pleural effusion. Right pleural effusion.": "J91.0 J90",
        "Pleural effusion, possibly malignant.": "J90",
        "A 7 cm AAA. Ruptured abdominal aortic aneurysm.": "I71.30 I71.30",
        "AAA without rupture.": "I71.40",
        "AAA, rupture is not seen.": "I71.40",
        "AAA at risk of rupture.": "I71.40",
        "Gallstones. Acute cholecystitis.": "K80 K80.0",
        "Gallstones without cholecystitis.": "K80.20 K81.9",
        "Left ureteral stone. Left hydronephrosis. Right hydronephrosis.": "N20.1 N13.2 N13.30",
        "Perforated diverticulitis. Incarcerated inguinal hernia.": "K57 K40",
        "Pathologic left femoral neck fracture.": "M84",
        "Fall. Compression fracture of L1. Osteoporosis.": "",
        "AAA with impending rupture. Ruptured appendix near the AAA.": "I71.40 I71.40",
        "Ankle fracture on stress views.": "S82",
        "L5-S1 disc herniation. Carcinoma in situ of the breast.": "M51.27 D05",
        "Pulmonary embolism with acute cor pulmonale.": "I26.0",
        "Non-Hodgkin lymphoma.": "C85.90",
    }
    chosen = [
        " ".join(code["code"] for each in mentions for code in each["codes"] if "icd-10" in code["system"])
        for mentions in found(tmp_path, cases)
    ]
    assert dict(zip(cases, chosen, strict=True)) == cases


def test_a_negation_reaches_through_a_long_text_without_points(tmp_path):
    [mentions] = found(tmp_path, ["No " + "liver cyst or " * 3000])
    assert list(map(summary, mentions)) == ["Liver cyst (absent)"] * 3000


def test_later_tables_add_replace_and_switch_off(tmp_path):
    first = "Chest CT,,,,,CPT,00000\nascites,,,,,ICD-10-CM,R18.0\nSplenic cyst,finding,cyst,Spleen,,urn:site,1\n"
    second = "Cough,,,,,,,,off\nPneumothorax,,ptx,,,,,,off\nPneumothorax,,,,,SNOMED CT,,,off\nSplenic cyst,,,,,urn:site,2\n"
    text = "Chest CT. Ascites. Cyst in the spleen. Renal cyst. Cough. PTX. Pneumothorax."
    assert codes(tmp_path, text, first, second) == [{"24627-2", "00000"}, {"R18.0", "389026000"}, {"2"}, {"N28.1", "722223000"}, {"J93.9"}]


@pytest.mark.parametrize(("encoding", "separator"), [("utf-8-sig", ","), ("utf-16", "\t"), ("cp1252", ";")])
def test_tables_as_spreadsheets_save_them(tmp_path, encoding, separator):
    table = "Our terms\r\nConcept,Kind,Phrases,System,Code\r\nKienböck,Finding,Kienböck {disease|},urn:site,7\r\n"
    assert codes(tmp_path, "KIENBO\u0308CK DISEASE", table.replace(",", separator).encode(encoding)) == [{"7"}]


@pytest.mark.parametrize(
    ("table", "message"),
    [
        (b"name,code\nCough,1\n", "line 1: Begin the CSV file with a header"),
        (b"concept,phrase\nCough,hack\n", "line 2: The column 'phrase' is unknown"),
        ("\nCuogh,,hack", "line 3: The concept 'Cuogh' is unknown"),
        ("New,finding", "line 2: The concept is new and has no phrases"),
        ("Cough,,{dry hack", "line 2: Braces"),
        ("Cough,,hack,Lunge", "line 2: 'Lunge' is no concept"),
        ("Cough,,,,,SNOMED CT,4.97E+07", "line 2: '4.97E+07' is not one code"),
        ("Chest,,,,Lung", "line 2: The concept lies within itself"),
    ],
)
def test_a_bad_table_is_refused_with_its_line(tmp_path, table, message):
    done = run(tmp_path, ["Cough."], [table])
    assert done.returncode != 0
    assert f"0.csv, {message}" in done.stderr


def test_the_shipped_table_keeps_to_its_licences():
    rows = list(csv.DictReader((ROOT / "Sources/Radiology/CReportCodes/data/codes.csv").read_text().splitlines()))
    assert {row["system"] for row in rows} == {"", "ICD-10-CM", "SNOMED CT", "RxNorm", "LOINC"}
    assert all(row["display"] for row in rows if row["system"] == "LOINC")
