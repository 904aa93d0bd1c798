# A throw-away Debian machine under systemd-nspawn, with a network of its own.

need_program mmdebstrap
need_program systemd-nspawn systemd-container
need_program pgrep procps

nspawn() { exec systemd-nspawn --quiet --register=no --keep-unit --console=pipe --timezone=off --directory "$work/root" "$@" </dev/null; }

# make_machine ROOT : a copy of ROOT. It has this machine's suite, whose libraries the programs were linked with.
make_machine() {
  if [ ! -f "$1/.complete" ]; then
    [ ! -e "$1" ] || stop "$1 is not a complete root of this command; remove it, or name a new folder"
    mkdir -p "$(dirname "$1")"
    quietly "creating the root file system" unshare --mount mmdebstrap --mode=root --variant=apt --include=systemd,dbus \
      "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$1"
    touch "$1/.complete"
  fi
  cp -a "$1" "$work/root"
  echo "127.0.0.1 localhost" >"$work/root/etc/hosts"
}

# add_packages PACKAGE… : before the boot, and only with what they depend on.
add_packages() {
  quietly "installing the packages" nspawn --bind-ro /etc/hosts --setenv DEBIAN_FRONTEND=noninteractive \
    sh -ec 'apt-get update; apt-get install -y --no-install-recommends "$@"' sh "$@"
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

# As an ordinary user.
visitor() { inside setpriv --reuid visitor --regid visitor --clear-groups env -C /home/visitor "$@"; }

# As the user of the units.
service() { inside setpriv --reuid gantry --regid gantry --clear-groups "$@"; }
