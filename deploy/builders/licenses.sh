# The licences that every package carries.

# copy_licenses FOLDER : of the Swift packages, of Swift's runtime, and of the C libraries that are linked in or bundled.
copy_licenses() {
  local checkouts package swift
  checkouts=$(dirname "$binary")/../../checkouts
  [ -d "$checkouts" ] || checkouts=.build/checkouts
  [ -d "$checkouts" ] || quietly "fetching the Swift packages for their licences" swift package resolve
  mkdir -p "$1/swift"
  (cd "$checkouts" && find . -type f \( -name 'LICENSE*' -o -name 'NOTICE*' \) -exec cp --parents -t "$1" {} +)
  swift=$(swift -print-target-info | python3 -c 'import json, sys; print(json.load(sys.stdin)["paths"]["runtimeResourcePath"])')
  cp "$swift/../../share/swift/LICENSE.txt" "$1/swift/"
  for package in libnghttp2-14 libsqlite3-0 libssl-dev libyaml-dev libzstd-dev; do
    mkdir "$1/$package"
    cp "/usr/share/doc/$package/copyright" "$1/$package/" || stop "a licence is missing; install $package with its documents"
  done
}
