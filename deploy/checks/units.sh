# Runs the unit of every role from the examples in /etc/gantry, with TLS, authentication, encryption and audit.

need_postgres
need_program curl
units=(gantry-{node,coordinator,hl7,board,sink,trigger@count}.service)

check_cluster_unit() {
  inside systemctl start gantry-cluster
  soon service gantry cluster status --data /var/lib/gantry/cluster --expect-healthy >/dev/null
  inside systemctl stop gantry-cluster
  expect success inside systemctl show --value -p Result gantry-cluster
}

check_roles() {
  start_database
  check_clients
  step "systemd restarts a killed node"
  inside systemctl kill --signal KILL gantry-node
  expect serves inside gantry probe node --config /etc/gantry/node.yaml --wait 60
  check_exposure gantry-cluster.service "${units[@]}"
}

# check_exposure UNIT…
check_exposure() {
  step "systemd finds no mistake in the units, and rates their exposure 2.0 or less"
  [ -z "$(inside systemd-analyze verify --man=no "$@" 2>&1)" ] || stop "systemd-analyze verify complains"
  for unit in "$@"; do
    inside systemd-analyze security --threshold=20 "$unit" | tail -n 1 >&2
  done
}

start_database() {
  step "node and coordinator run from the examples in /etc/gantry"
  write_settings
  start_node_and_coordinator
  service env AWS_CA_BUNDLE=/etc/gantry/tls/authority.pem gantry users enrol --config /etc/gantry/coordinator.yaml \
    --endpoint https://127.0.0.1:8000 --output /etc/gantry/keys/admin.key >/dev/null
  key_file=$work/root/etc/gantry/keys/admin.key authority=$work/root/etc/gantry/tls/authority.pem
  write_order "$machine" https://127.0.0.1:8000
}

# The examples, for a cluster of one node.
write_settings() {
  inside sh -e <<'END'
cd /etc/gantry
sed -i 's/^#\([a-z]\|  \)/\1/; s/CLUSTER_ID/0d66484f66ae102eb79a4ff69c4b2dd0/; /n[23].example/d; s/n1.example.com/127.0.0.1/' *.yaml
echo 'replication: 1' >>node.yaml
for client in hl7 board sink trigger-count; do
  printf 'GANTRY_KEY_FILE=/etc/gantry/keys/admin.key\nAWS_CA_BUNDLE=/etc/gantry/tls/authority.pem\n' >$client.env
done
echo 'ARGUMENTS=--endpoint https://127.0.0.1:8000 --table ris-patient-tracking -- sh -c "cat >>event.json"' >>trigger-count.env
END
  service sh -e >/dev/null <<'END'
cd /etc/gantry
gantry certificates init --dir tls
gantry certificates issue n1 --dir tls
gantry certificates issue c1 --dir tls
gantry encryption new-key keys/master.key
gantry users new-ring --config coordinator.yaml
END
}

start_node_and_coordinator() {
  inside systemctl enable --quiet --now gantry-node gantry-coordinator
  expect serves inside gantry probe coordinator --config /etc/gantry/coordinator.yaml --wait 60
}

start_gateway() {
  inside mkdir /etc/systemd/system/gantry-hl7.service.d
  printf '[Service]\nExecStart=\nExecStart=gantry hl7 --config /etc/gantry/hl7.yaml --create-table\n' |
    inside tee /etc/systemd/system/gantry-hl7.service.d/table.conf >/dev/null
  inside systemctl daemon-reload
  inside systemctl start gantry-hl7
}

check_clients() {
  local client=(env GANTRY_KEY_FILE=/etc/gantry/keys/admin.key AWS_CA_BUNDLE=/etc/gantry/tls/authority.pem)
  step "HL7 messages pass the gateway's unit, and reach those of the sink, the board and a trigger"
  start_postgres
  start_gateway
  soon inside sh -c 'gantry hl7 day --messages 5 >/root/day.hl7 && gantry hl7 send /root/day.hl7' >/dev/null
  inside systemctl start gantry-board gantry-sink gantry-trigger@count
  soon inside grep -q PATIENT /var/lib/gantry/trigger-count/event.json >/dev/null
  soon nsenter --target "$machine" --net curl --noproxy '*' --fail --silent http://127.0.0.1:7600/readyz >/dev/null
  soon inside "${client[@]}" gantry sink verify --endpoint https://127.0.0.1:8000 --table ris-patient-tracking \
    --postgres postgresql://gantry@127.0.0.1:5432/ris >/dev/null
  for unit in "${units[@]}"; do inside systemctl is-active --quiet "$unit" || stop "$unit does not run"; done
}

# This machine's PostgreSQL, in the network of the other. It ends with the other's processes.
start_postgres() {
  local programs folder=$work/postgres
  programs=$(dirname "$(ls /usr/lib/postgresql/*/bin/initdb | tail -n 1)")
  chmod 711 "$work"
  mkdir "$folder" && chown postgres "$folder"
  nsenter --target "$machine" --net --pid setpriv --reuid postgres --regid postgres --clear-groups env -C "$folder" sh -ec "
    $programs/initdb --no-sync --auth trust --username gantry --encoding UTF8 data
    $programs/pg_ctl start --pgdata data --log log --options '-k $folder'
    $programs/createdb --host 127.0.0.1 --username gantry ris" >/dev/null
}
