# The Debian package, from the files in deploy/debian.

# The time of the last commit. It orders the builds of one release for apt, and makes a build repeatable.
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}

# build_deb FOLDER
build_deb() {
  local root=$work/debian/gantry version
  command -v dpkg-shlibdeps >/dev/null || install dpkg-dev
  "$binary" --help 2>/dev/null | grep DynamoDB >/dev/null || stop "$binary is not Gantry, or does not run on this machine"
  [[ $(ldd "$binary") != *libswift* ]] || stop "$binary needs Swift's libraries, which no package has; name a release binary"
  version=$("$binary" --version)+$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d.%H%M%S)
  copy_program "$root"
  copy_documents "$root/usr/share/doc/gantry" "$version"
  chmod -R u=rwX,go=rX "$root"
  write_control "$root" "$version"
  quietly "packing the Debian package" dpkg-deb --root-owner-group --build "$root" "$1"
}

# copy_program ROOT : with its units, settings and manual page.
copy_program() {
  local unit folder
  mkdir -p "$1"/{usr/bin,lib/systemd/system,etc/needrestart/conf.d,usr/share/{gantry,lintian/overrides,man/man1}}
  cp "$binary" "$1/usr/bin/gantry"
  for unit in deploy/debian/units/*.service; do
    cat "$unit" deploy/debian/units/common.conf >"$1/lib/systemd/system/${unit##*/}"
  done
  cp -r deploy/debian/settings "$1/etc/gantry"
  cp deploy/debian/needrestart.conf "$1/etc/needrestart/conf.d/gantry.conf"
  cp deploy/debian/lintian-overrides "$1/usr/share/lintian/overrides/gantry"
  for folder in Cluster/topologies deploy/kubernetes deploy/prometheus deploy/grafana; do
    [ ! -d $folder ] || cp -r $folder "$1/usr/share/gantry/"
  done
  find "$1/usr/share/gantry" -name .gitignore -delete
  { cat deploy/debian/gantry.1; "$binary" --help | sed -n '/^SUBCOMMANDS:/,${//!p}'; } |
    gzip -9n >"$1/usr/share/man/man1/gantry.1.gz"
}

# copy_documents FOLDER VERSION
copy_documents() {
  local file
  mkdir -p "$1"
  cp -r docs/. CHANGELOG.md "$1/"
  sed -i 's|](docs/|](|g' "$1/CHANGELOG.md"
  copy_licenses "$work/licenses"
  cp deploy/debian/copyright "$1/"
  (cd "$work/licenses" && find . -type f | LC_ALL=C sort | while read -r file; do
    printf '\n==== %s\n\n' "${file#./}"; cat "$file"
  done) | gzip -9n >"$1/third-party.gz"
  printf 'gantry (%s) unstable; urgency=medium\n\n  * Built from the repository. CHANGELOG.md lists the changes.\n\n -- %s  %s\n' \
    "$2" "$(sed -n 's/^Maintainer: //p' deploy/debian/control)" "$(date -u -R -d "@$SOURCE_DATE_EPOCH")" |
    gzip -9n >"$1/changelog.gz"
}

# write_control ROOT VERSION
write_control() {
  local libraries size
  touch "$work/debian/control"
  libraries=$(cd "$work" && dpkg-shlibdeps -O debian/gantry/usr/bin/gantry 2>shlibdeps.log) ||
    stop "the libraries of $binary belong to no Debian package: $(cat "$work/shlibdeps.log")"
  size=$(du -sk --apparent-size "$1" | cut -f 1)
  mkdir -m 755 "$1/DEBIAN"
  sed "s/@VERSION@/$2/; s/@ARCHITECTURE@/$(dpkg --print-architecture)/; s/@SIZE@/$size/; s/@LIBRARIES@/${libraries#*=}/" \
    deploy/debian/control >"$1/DEBIAN/control"
  (cd "$1" && find etc -type f -printf '/%p\n' | LC_ALL=C sort >DEBIAN/conffiles)
  (cd "$1" && find lib usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  cp deploy/debian/{postinst,prerm,postrm} "$1/DEBIAN/"
  chmod 644 "$1"/DEBIAN/*
  chmod 755 "$1"/DEBIAN/{postinst,prerm,postrm}
}
