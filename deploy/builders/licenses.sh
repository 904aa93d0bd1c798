# The licences that every package carries.

libraries_with_licenses=(libhiredis-dev libnghttp2-14 libsqlite3-0 libssl-dev libyaml-dev libzstd-dev)

need_licenses() {
  local package
  need_program git git ca-certificates
  for package in "${libraries_with_licenses[@]}" libcom-err2; do need_file "/usr/share/doc/$package/copyright" "$package"; done
}

# copy_licenses FOLDER : of the Swift packages, of Swift's runtime, and of the C libraries that are linked in or bundled.
copy_licenses() {
  local checkouts package
  checkouts=$(dirname "$binary")/../../checkouts
  [ -d "$checkouts" ] || checkouts=.build/checkouts
  [ -d "$checkouts" ] || checkouts=$work/checkouts
  [ -d "$checkouts" ] || quietly "fetching the Swift packages for their licences" clone_swift_packages "$checkouts"
  mkdir -p "$1/swift"
  (cd "$checkouts" && find . -type f \( -name 'LICENSE*' -o -name 'NOTICE*' \) -exec cp --parents -t "$1" {} +)
  # A copy of share/swift/LICENSE.txt in Swift's toolchain.
  cp deploy/builders/swift-license.txt "$1/swift/LICENSE.txt"
  foundation_notices >"$1/swift/NOTICE.txt"
  for package in "${libraries_with_licenses[@]}"; do
    mkdir "$1/$package"
    cp "/usr/share/doc/$package/copyright" "$1/$package/" || stop "a licence is missing; install $package with its documents"
  done
}

# clone_swift_packages FOLDER : the manifest pins every package that gets compiled. A tag may begin with a v.
clone_swift_packages() {
  local url version
  sed -n 's/.*\.package(url: "\([^"]*\)", exact: "\([^"]*\)".*/\1 \2/p' Package.swift | while read -r url version; do
    git clone -q --depth 1 --branch "$version" "$url" "$1/${url##*/}" ||
      git clone -q --depth 1 --branch "v$version" "$url" "$1/${url##*/}" || exit
  done
}

# Foundation is linked in with code of other authors, but Swift's toolchain lacks their notices. These are the ones in
# NOTICE.txt and uuid.c of swift-foundation 6.3.1. Compare them when Swift is upgraded.
foundation_notices() {
  echo "Swift's Foundation (https://github.com/swiftlang/swift-foundation) has code that derives from these works."
  printf '\n%s\n%s\n' 'Base64.swift by Fabian Fett (https://github.com/swift-extras/swift-extras-base64)' \
    "Apache License 2.0; its text is in Swift's LICENSE.txt."
  notice 'chromiumbase64 (https://github.com/lemire/fastbase64)' \
    '2015-2016, Wojciech Muła, Alfred Klomp, Daniel Lemire. All rights reserved.' libnghttp2-14 BSD-2-clause
  notice 'base64 (https://github.com/client9/stringencoders)' '2016 Nick Galbreath' libnghttp2-14 Expat
  notice uuid.c '2004 Apple Computer, Inc. All rights reserved.' libcom-err2 BSD-3-Clause
}

# notice WORK HOLDER PACKAGE LICENCE : the terms come from a Debian package that has the same ones.
notice() {
  printf '\n%s\nCopyright (c) %s\n\n' "$1" "$2"
  awk -v RS= -F '\n' -v name="License: $4" '$1 == name' "/usr/share/doc/$3/copyright" | sed '1d; s/^ \.$//' | grep '' ||
    stop "the licence $4 is missing; install $3 with its documents"
}
