# A throw-away Debian machine under systemd-nspawn, with a network of its own.

command -v mmdebstrap >/dev/null && command -v systemd-nspawn >/dev/null || install mmdebstrap systemd-container

nspawn() { exec systemd-nspawn --quiet --register=no --keep-unit --console=pipe --directory "$work/root" "$@" </dev/null; }

# make_machine ROOT DEB : a copy of ROOT with the package. Only what it depends on is installed with it.
make_machine() {
  if [ ! -f "$1/.complete" ]; then
    [ ! -e "$1" ] || stop "$1 is not a complete root of this command; remove it, or name a new folder"
    mkdir -p "$(dirname "$1")"
    quietly "creating the root file system" unshare --mount mmdebstrap --mode=root --variant=apt --include=systemd,dbus bookworm "$1"
    touch "$1/.complete"
  fi
  cp -a "$1" "$work/root"
  cp "$2" "$work/root/root/gantry.deb"
  quietly "installing the package" nspawn --bind-ro /etc/hosts \
    sh -ec 'cd /root; apt-get update; apt install -y --no-install-recommends ./gantry.deb; apt-get install -y libpq5'
}

# Sets $machine, the id of the machine's first process.
boot() {
  nspawn --private-network --boot >"$work/console" 2>&1 &
  console=$!
  machine=$(soon pgrep --parent $console --exact systemd)
  soon inside systemctl is-active multi-user.target >/dev/null
  # nspawn makes up a boot id, which a unit with its own /proc does not see. On a real host all see the same one.
  inside umount /proc/sys/kernel/random/boot_id
}

power_off() {
  [ -n "${console:-}" ] || return 0
  inside journalctl --no-pager --unit 'gantry-*' >.build/last-units.log 2>&1 || true
  kill "$console" && wait "$console" || true
}

inside() { nsenter --target "$machine" --all --root --wd env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"; }

# As the user of the units.
service() { inside setpriv --reuid gantry --regid gantry --clear-groups "$@"; }
