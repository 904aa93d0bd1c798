need_python

# build_wheel FOLDER
build_wheel() {
  local platform=auto
  python_environment .build/wheel-venv deploy/python/requirements.txt
  PATH=$PWD/.build/wheel-venv/bin:$PATH
  copy_licenses "$work/licenses"
  GANTRY_WHEEL_BINARY=$binary GANTRY_WHEEL_LICENSES=$work/licenses \
    quietly "packing the wheel" env -C deploy/python python3 -B -m hatchling build -t wheel -d "$work/plain"
  # auditwheel refuses a binary that needs more than its tag allows. On a later glibc than Debian 12's, ordinary
  # functions such as strtol have newer versions, so there it picks the tag itself.
  if printf '%s\n' "$(getconf GNU_LIBC_VERSION)" 'glibc 2.36' | sort --version-sort --check=quiet; then
    platform=manylinux_2_34_$(uname -m)
  else
    echo "This wheel needs the glibc in its name. For glibc 2.34, build on Debian 12." >&2
  fi
  quietly "adding shared libraries" auditwheel repair --plat "$platform" -w "$1" "$work"/plain/*.whl
}
