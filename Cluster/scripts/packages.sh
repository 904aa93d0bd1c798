# Collects all that the machine lacks, and then installs it in one step.

missing_packages=()
unpacked_packages=()
obstacles=()

is_installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }

# need PACKAGE… : by their Debian names.
need() {
  local package
  for package; do
    [[ " ${missing_packages[*]} " == *" $package "* ]] || is_installed "$package" || missing_packages+=("$package")
  done
}

# need_program PROGRAM [PACKAGE…] : the package has the program's name, unless others are given.
need_program() { command -v "$1" >/dev/null || need "${2:-$1}" "${@:3}"; }

# need_library NAME PACKAGE : by its name for pkg-config.
need_library() { pkg-config --exists "$1" 2>/dev/null || need "$2"; }

# need_file PATTERN PACKAGE
need_file() { compgen -G "$1" >/dev/null || need "$2"; }

# need_unpacked PROGRAM PACKAGE : for a package whose installation would start a service. It goes into .build/PACKAGE.
need_unpacked() { command -v "$1" >/dev/null || unpacked_packages+=("$2"); }

# obstacle TEXT : something that only the user can mend.
obstacle() { obstacles+=("$*"); }

# Names all obstacles at once and stops, or else installs all that was needed.
install_missing() {
  local text package
  if ! command -v apt-get >/dev/null; then
    text=$(echo "${missing_packages[@]}" "${unpacked_packages[@]}")
    [ -z "$text" ] || obstacle "packages are missing and there is no apt-get; their Debian names are: $text"
  elif ((${#missing_packages[@]})) && { ((${#obstacles[@]})) || ! can_be_root; }; then
    obstacle "packages are missing. Run this as root, and then try again:"$'\n'"  $(install_command)"
  fi
  for text in "${obstacles[@]}"; do echo "$0: $text" >&2; done
  ((${#obstacles[@]} == 0)) || exit 1

  if ((${#missing_packages[@]})); then
    echo "installing ${missing_packages[*]}" >&2
    as_root Cluster/scripts/install "${missing_packages[@]}" || stop "this failed: $(install_command)"
  fi
  for package in "${unpacked_packages[@]}"; do unpack_package "$package"; done
  missing_packages=()
  unpacked_packages=()
}

# install PACKAGE…
install() {
  need "$@"
  install_missing
}

# It is a single command, so that sudo can stand before it.
install_command() { echo "sh -c 'apt-get update; apt-get install -y --no-install-recommends ${missing_packages[*]}'"; }

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

# Asks for a password only at a terminal.
can_be_root() {
  [ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null && return
  [ -t 0 ] && command -v sudo >/dev/null && sudo -p "Password of %p, to install ${missing_packages[*]}: " true
}

# The system's package lists may be empty or old, and only root can update them. So the second try has its own.
unpack_package() (
  echo "unpacking $1" >&2
  lists=$PWD/.build/apt-lists
  own=(-qq -o "Dir::State::Lists=$lists" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=)
  mkdir -p "$lists/partial" ".build/$1" && cd ".build/$1" || exit
  apt-get download -qq "$1" 2>/dev/null ||
    { apt-get "${own[@]}" update &>/dev/null; apt-get "${own[@]}" download "$1"; } ||
    stop "this failed: apt-get download $1"
  dpkg -x "$1"_*.deb . && rm "$1"_*.deb && cd ../.. || exit
  for program in ".build/$1"/usr/{bin,sbin}/*; do [ ! -e "$program" ] || link_program "$program"; done
)

# link_program FILE [NAME] : for a program that is not installed. The scripts and a gantry below .build look in this folder.
link_program() { mkdir -p .build/programs && ln -sf "$(realpath -sm "$1")" ".build/programs/${2:-${1##*/}}"; }
