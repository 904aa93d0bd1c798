# Runs the image gantry-radiology with its default command, and the first patient's page against it.

check_radiology() {
  network=(--network host)
  step "by default it starts the topology radiology, and no process is root"
  start --volume radiology:/var/lib/gantry "$image"
  expect 10001 podman exec gantry id -u
  expect eng podman exec gantry tesseract --list-langs
  podman exec gantry unrtf --version 2>/dev/null
  refuses 'No such file' podman exec --user root gantry ls /etc/ssl/certs/ssl-cert-snakeoil.pem

  step "a new container takes over from a killed one, and the first patient's page works from outside"
  podman rm --force --time 0 gantry >/dev/null
  start --volume radiology:/var/lib/gantry "$image"
  export work
  export -f podman gantry psql
  env -C "$(podman volume inspect --format '{{.Mountpoint}}' radiology)" "$PWD/deploy/check-first-patient" >/dev/null
  stop_cleanly
}

# The page takes these two programs from the image. `cluster down` would end the container, and itself with it.
gantry() { if [ "$*" = "cluster down" ]; then podman stop --time 60 gantry; else podman exec -i gantry gantry "$@"; fi; }
psql() { podman exec gantry psql "$@"; }
