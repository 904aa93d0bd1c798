# The Debian package, from the files in deploy/debian.

# The time of the last commit. It orders the builds of one release for apt, and makes a build repeatable.
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}

need_program dpkg-shlibdeps dpkg-dev

# build_deb FOLDER
build_deb() {
  local root=$work/debian/gantry folder
  "$binary" --help 2>/dev/null | grep DynamoDB >/dev/null || stop "$binary is not Gantry, or does not run on this machine"
  copy_program "$root" "$binary" gantry
  mkdir -p "$root"/{etc/needrestart/conf.d,usr/share/{doc/gantry,gantry,man/man1}}
  cp deploy/debian/needrestart.conf "$root/etc/needrestart/conf.d/gantry.conf"
  for folder in Cluster/topologies deploy/{kubernetes,policies,prometheus,grafana}; do
    [ ! -d "$folder" ] || cp -r "$folder" "$root/usr/share/gantry/"
  done
  find "$root/usr/share/gantry" -name .gitignore -delete
  { cat deploy/debian/gantry.1; "$binary" --help | sed -n '/SUBCOMMANDS:$/,${/^SUBCOMMANDS:/!p}'; } |
    gzip -9n >"$root/usr/share/man/man1/gantry.1.gz"
  copy_manual "$root/usr/share/doc/gantry"
  copy_licenses "$work/licenses/gantry"
  pack_deb gantry deploy/debian "$1"
}

# copy_manual FOLDER : the pages, their pictures and the changelog. A link to any other file becomes its path in the repository.
copy_manual() {
  local page copy link path
  cp -r docs/. CHANGELOG.md "$1/"
  sed -i 's|](docs/|](|g' "$1/CHANGELOG.md"
  for page in $(find docs -name '*.md') CHANGELOG.md; do
    copy=$1/${page#docs/}
    for link in $(grep -oP '\]\(\K[^):#]+(?=[)#])' "$copy" | sort -u); do
      [ ! -e "${copy%/*}/$link" ] || continue
      path=$(realpath -ms --relative-to=. "$(dirname "$page")/$link")
      case $path in
        CHANGELOG.md) sed -i "s|]($link|](${link#../}|g" "$copy" ;;
        *.png) cp "$path" "${copy%/*}/" && sed -i "s|]($link|](${link##*/}|g" "$copy" ;;
        *) sed -zEi "s|\[(\`$path\`)\]\($link\)|\1 (in the repository)|g
          s|\[([^][]*)\]\($link(#[^)]*)?\)|\1 (\`$path\` in the repository)|g" "$copy" ;;
      esac
    done
  done
}

# copy_program ROOT FILE NAME
copy_program() {
  [[ $(ldd "$2") != *libswift* ]] || stop "$2 needs Swift's libraries, which no package has; name a release binary"
  mkdir -p "$1/usr/bin"
  cp "$2" "$1/usr/bin/$3"
}

# pack_deb PACKAGE SOURCE FOLDER : adds the units, settings and control files in SOURCE to $work/debian/PACKAGE, and packs it.
pack_deb() {
  local root=$work/debian/$1 version unit
  version=$("$binary" --version)+$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d.%H%M%S)
  mkdir -p "$root"/{etc,lib/systemd/system,usr/share/lintian/overrides}
  for unit in "$2"/units/*.service; do
    cat "$unit" deploy/debian/units/common.conf >"$root/lib/systemd/system/${unit##*/}"
  done
  cp -r "$2/settings" "$root/etc/gantry"
  cp "$2/lintian-overrides" "$root/usr/share/lintian/overrides/$1"
  write_notices "$1" "$version"
  chmod -R u=rwX,go=rX "$root"
  write_control "$root" "$version" "$2"
  quietly "packing the Debian package $1" dpkg-deb --root-owner-group --build "$root" "$3"
}

# write_notices PACKAGE VERSION : the changelog, and the licences in $work/licenses/PACKAGE.
write_notices() {
  local folder=$work/debian/$1/usr/share/doc/$1 file
  mkdir -p "$folder"
  sed "s/@PACKAGE@/$1/" deploy/debian/copyright >"$folder/copyright"
  (cd "$work/licenses/$1" && find . -type f | LC_ALL=C sort | while read -r file; do
    printf '\n==== %s\n\n' "${file#./}"; cat "$file"
  done) | gzip -9n >"$folder/third-party.gz"
  printf '%s (%s) unstable; urgency=medium\n\n  * Built from the repository. CHANGELOG.md lists the changes.\n\n -- %s  %s\n' \
    "$1" "$2" "$(sed -n 's/^Maintainer: //p' deploy/debian/control)" "$(date -u -R -d "@$SOURCE_DATE_EPOCH")" |
    gzip -9n >"$folder/changelog.gz"
}

# write_control ROOT VERSION SOURCE
write_control() {
  local libraries size
  touch "$work/debian/control"
  libraries=$(cd "$work" && dpkg-shlibdeps -O "$1"/usr/bin/* 2>shlibdeps.log) ||
    stop "the libraries of ${1##*/} belong to no Debian package: $(cat "$work/shlibdeps.log")"
  size=$(du -sk --apparent-size "$1" | cut -f 1)
  mkdir -m 755 "$1/DEBIAN"
  sed "s/@VERSION@/$2/; s/@ARCHITECTURE@/$(dpkg --print-architecture)/; s/@SIZE@/$size/; s/@LIBRARIES@/${libraries#*=}/" \
    "$3/control" >"$1/DEBIAN/control"
  (cd "$1" && find etc -type f -printf '/%p\n' | LC_ALL=C sort >DEBIAN/conffiles)
  (cd "$1" && find lib usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  cp "$3"/{postinst,prerm,postrm} "$1/DEBIAN/"
  chmod 644 "$1"/DEBIAN/*
  chmod 755 "$1"/DEBIAN/{postinst,prerm,postrm}
}
