# Runs the package gantry-radiology: the first patient's page, and each unit with all protections and a user of its own.

radiology_units=(gantry-{documents,filing,imaging,fhir}.service)
page=/usr/share/doc/gantry/radiology/first-patient.md

check_radiology() {
  step "an ordinary user follows the first patient's page"
  cp deploy/check-first-patient "$work/root/usr/local/bin/"
  visitor gantry cluster up --topology radiology --detach >/dev/null
  visitor /usr/local/bin/check-first-patient $page >/dev/null

  step "gantry-cluster.service runs the topology radiology"
  inside cp /usr/share/gantry/topologies/radiology.yaml /etc/gantry/cluster.yaml
  check_cluster_unit

  start_database
  step "the radiology units run from the examples in /etc/gantry, with the policies in /usr/share/gantry"
  start_radiology
  step "they store an image, file a report, and read a scan"
  send_patient
  read_patient
  read_scan

  step "systemd restarts each killed unit, and the patient is still there"
  inside systemctl kill --signal KILL "${radiology_units[@]}"
  await_radiology
  read_patient
  expect 'AA M3' inside gantry hl7 send /root/M3.hl7
  soon expect 'Pleural effusion' report_text >/dev/null
  check_exposure "${radiology_units[@]}"

  step "purging the package stops its units, and leaves the documents and the database"
  inside apt-get purge -y gantry-radiology >/dev/null
  refuses inactive inside systemctl is-active "${radiology_units[@]}"
  inside test ! -e /etc/gantry/fhir.yaml -a ! -L /etc/systemd/system/multi-user.target.wants/gantry-fhir.service
  expect STANDARD inside find /var/lib/gantry/documents -type f
  read_order "$machine" https://127.0.0.1:8000
}

# As docs/start/packages.md shows it.
start_radiology() {
  inside sh -e >/dev/null <<'END'
cd /etc/gantry
export GANTRY_KEY_FILE=keys/admin.key AWS_CA_BUNDLE=$PWD/tls/authority.pem
for role in documents filing imaging fhir hl7; do
  gantry users create gantry-$role --endpoint https://127.0.0.1:8000 \
    --policy /usr/share/gantry/policies/$role.json --output keys/$role.key
  gantry certificates issue $role --edge --host $role.example.com --dir tls
  printf '%s\n' GANTRY_KEY_FILE=$PWD/keys/$role.key AWS_CA_BUNDLE=$AWS_CA_BUNDLE >$role.env
done
chown -R gantry: keys tls
sed -i s/192.0.2.1/127.0.0.1/ imaging.yaml
echo 'documents: https://127.0.0.1:9000' >>hl7.yaml
password=$(openssl rand -hex 16)
echo "PGPASSWORD=$password" >>fhir.env
echo "CREATE USER gantry PASSWORD '$password'; CREATE DATABASE ris OWNER gantry ENCODING UTF8 TEMPLATE template0;" |
  runuser -u postgres -- psql -v ON_ERROR_STOP=1
awk '/_key_id/ { id = $NF } /_secret_/ { print "user = " id ":" $NF }' keys/admin.key >/root/curl.conf
END
  inside systemctl enable --quiet --now "${radiology_units[@]}"
  start_gateway
  await_radiology
}

await_radiology() {
  local port
  for port in 7500 7700 7701 7702 7703; do soon inside curl -fsS "http://127.0.0.1:$port/readyz" >/dev/null; done
}

# web PORT/PATH OPTION… : as the administrator.
web() { inside curl -fsS --config /root/curl.conf --cacert /etc/gantry/tls/authority.pem "https://127.0.0.1:$1" "${@:2}"; }

# The page's order, slice and report.
send_patient() {
  inside sh -es $page >/dev/null <<'END'
cd /root
for id in M1 M2 M3; do sed -n "/^MSH.*|$id|/,/^END/{/^END/!p}" "$1" >$id.hl7; done
grep '^(....,....)' "$1" >slice.txt
dump2dcm +te slice.txt slice.dcm
gantry hl7 send M1.hl7 M2.hl7
storescu --aetitle CT1 --anonymous-tls --add-cert-file /etc/gantry/tls/authority.pem 127.0.0.1 11112 slice.dcm
END
}

read_patient() {
  soon expect 2.25.4711001 web '8090/ImagingStudy?patient.identifier=4711&status=available' >/dev/null
  soon web 8042/studies/2.25.4711001/thumbnail -o /dev/null >/dev/null
  soon expect 'Solitary pulmonary nodule' report_text >/dev/null
}

report_text() {
  local path
  path=$(web '8090/DocumentReference?identifier=ACC1' | inside jq -er '.entry[].resource.content[1].attachment.url') &&
    web "8090/$path" -H 'Accept: application/pdf' -o /root/report.pdf && inside pdftotext /root/report.pdf -
}

# The readers of scans are other programs, which must work within the unit's limits too.
read_scan() {
  inside pdftoppm -png -singlefile /root/report.pdf | base64 -w 0 | inside jq -R '{
    resourceType: "DocumentReference", status: "current", subject: {reference: "Patient/scanned"},
    content: [{attachment: {contentType: "image/png", data: .}}]}' | web 8090/DocumentReference --json @- >/dev/null
  soon expect R91.1 web '8090/Condition?patient=scanned' >/dev/null
}
