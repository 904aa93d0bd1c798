# build_wheel FOLDER
build_wheel() {
  python_environment .build/wheel-venv deploy/python/requirements.txt
  PATH=$PWD/.build/wheel-venv/bin:$PATH
  copy_licenses "$work/licenses"
  GANTRY_WHEEL_BINARY=$binary GANTRY_WHEEL_LICENSES=$work/licenses \
    quietly "packing the wheel" env -C deploy/python python3 -B -m hatchling build -t wheel -d "$work/plain"
  quietly "adding shared libraries" auditwheel repair -w "$1" "$work"/plain/*.whl
}
