# The Debian package of the radiology services, from the files in deploy/debian/radiology.
source deploy/builders/deb.sh

# build_radiology_deb FOLDER
build_radiology_deb() {
  local licenses=$work/licenses/gantry-radiology program
  for program in "$(dirname "$binary")"/gantry-{radiology,dicom}; do
    [ -x "$program" ] || stop "$program is missing; leave --binary out to build it"
    copy_program "$work/debian/gantry-radiology" "$program" "${program##*/}"
  done
  copy_licenses "$licenses"
  [ -d "$licenses/hummingbird" ] || stop "licences are missing; fetch them with: GANTRY_RADIOLOGY=1 swift package resolve"
  cp Sources/Radiology/CReportCodes/data/NOTICE "$licenses/code-tables"
  cp Sources/Radiology/CFHIRDefinitions/README.md "$licenses/fhir-definitions"
  pack_deb gantry-radiology deploy/debian/radiology "$1"
}
