# What each part of Gantry needs of a machine. Call install_missing after the need_ functions.

need_swift() {
  local least=6.2 advice="see https://www.swift.org/install/linux/" answer
  if ! command -v swift >/dev/null; then
    obstacle "Swift $least or later is missing; $advice"
  elif ! answer=$(swift --version 2>&1) || ! [[ $answer =~ Swift\ version\ ([0-9.]+) ]]; then
    obstacle "Swift does not run: ${answer%%$'\n'*}; $advice"
  elif ! printf '%s\n' $least "${BASH_REMATCH[1]}" | sort -CV; then
    obstacle "Swift ${BASH_REMATCH[1]} is too old, and $least or later is needed; $advice"
  fi
  need_program git git ca-certificates
  need_file '/usr/include/c++/*/vector' g++
  # Since Debian 13 gold is no part of binutils. Swift would fall back to a linker that lacks one of our options.
  [[ $("$(toolchain_program clang)" -### /dev/null 2>&1) == *ld.lld* ]] || need_program ld.gold binutils-gold
}

# toolchain_program NAME : the path of a program that comes with Swift.
toolchain_program() { PATH=$(dirname "$(realpath "$(command -v swift)" 2>/dev/null)"):$PATH command -v "$1"; }

# Only a first build needs this much.
need_room() {
  local least_mib=3000 free_mib
  if ! mkdir -p .build 2>/dev/null || [ ! -w .build ]; then
    obstacle "$(id -un) cannot write in $PWD/.build; change its owner, or work in a clone of your own"
  elif [ ! -e .build/release ]; then
    free_mib=$(df -m --output=avail .build | tail -n 1)
    ((free_mib >= least_mib)) || obstacle "the build needs $least_mib MiB in $PWD, and $((free_mib)) MiB are free"
  fi
}

need_build() {
  need_swift
  need_room
  need_program pkg-config
  need_library sqlite3 libsqlite3-dev
  need_library libnghttp2 libnghttp2-dev
  need_library zlib zlib1g-dev
  need_library libcrypto libssl-dev
  need_library yaml-0.1 libyaml-dev
  need_library libzstd libzstd-dev
  need_library libpq libpq-dev
  need_library hiredis libhiredis-dev
}

# For gantry-radiology and gantry-dicom.
need_radiology() {
  need_library libxml-2.0 libxml2-dev
  need_library libopenjp2 libopenjp2-7-dev
  need_file /usr/include/hpdf.h libhpdf-dev
  need_file /usr/include/dcmtk libdcmtk-dev
  need_file /usr/include/openjph libopenjph-dev
  need_file /usr/share/fonts/truetype/dejavu/DejaVuSans.ttf fonts-dejavu-core
  need_program unrtf unrtf
}

# gantry fhir reads scans and PDFs with these.
need_text_readers() {
  need_program tesseract tesseract-ocr tesseract-ocr-eng
  need_program pdftotext poppler-utils
}

need_postgres() {
  command -v initdb >/dev/null || need_file '/usr/lib/postgresql/*/bin/initdb' postgresql
  [ "$(id -u)" != 0 ] || setpriv --reuid=1 --regid=1 --clear-groups true 2>/dev/null ||
    obstacle "PostgreSQL does not run as root, and root may not become another user here; run this as an ordinary user"
}

need_patroni() {
  need_postgres
  need_program patroni patroni python3-etcd python3-idna
  need_unpacked etcd etcd-server
}

# Debian's redis-server adds only a running service and this link to redis-tools.
need_redis() {
  command -v redis-server valkey-server >/dev/null && return
  need redis-tools
  [ ! -w . ] || link_program /usr/bin/redis-check-rdb redis-server
}

need_prometheus() { need_unpacked prometheus prometheus; }

need_python() { python3 -c 'import ensurepip, venv' 2>/dev/null || need python3 python3-venv; }

install_s3_programs() {
  ! type minio rclone &>/dev/null || return 0
  [ -x .build/stores/bin/minio ] || micromamba create -qy -p "$PWD/.build/stores" -c conda-forge minio-server rclone ||
    stop "install micromamba, or put minio and rclone on the PATH"
  link_program .build/stores/bin/minio
  link_program .build/stores/bin/rclone
}
