# Runs the long commands of a build, and shows their progress.

# quietly WHAT COMMAND… : shows how far the command is now and then, and its output if it fails.
# $progress may name a command that says it better than the last line of the output.
quietly() {
  local what=$1 log=.build/last-command.log began=$SECONDS shown=$SECONDS
  shift
  mkdir -p .build
  echo "$what" >&2
  # A background job would ignore Ctrl-C.
  (trap - INT QUIT; "$@") </dev/null >"$log" 2>&1 &
  local job=$!
  while kill -0 $job 2>/dev/null; do
    sleep 0.2
    ((SECONDS - shown >= 20)) || continue
    shown=$SECONDS
    echo "  $((SECONDS - began)) s  $(${progress:-false} || tail -n 1 "$log" | cut -c 1-100)" >&2
  done
  local status=0
  wait $job && return || status=$?
  if [ $status = 137 ] || grep -qE 'signal 9|Killed' "$log"; then
    echo "A program was killed, probably for lack of memory. Free some and run the command again: it goes on from here." >&2
  fi
  { grep -E "error:|fatal:|No space left" "$log" | sort -u || tail -n 30 "$log"; } >&2
  stop "$what failed; all of its output is in $log"
}

# python_environment FOLDER REQUIREMENTS… : makes a Python environment, unless it has these requirements already.
python_environment() {
  local folder=$1; shift
  cmp -s <(cat "$@") "$folder/requirements.txt" && return
  need_python
  install_missing
  quietly "making a Python environment" python3 -m venv --clear "$folder"
  quietly "installing the packages of $*" "$folder/bin/pip" install "${@/#/--requirement=}"
  cat "$@" >"$folder/requirements.txt"
}

# build_progress PATTERN START : counts the object files of the programs whose link steps match. Swift's own count is of no
# use, because its total grows until the end. Fails if all files exist, as they do when a build only updates them.
build_progress() {
  local objects
  objects=$(grep -sE -A 2 "^  \"C\.$1\":" .build/release.yaml | grep -oE '[^"]+\.o"' | tr -d '"' | sort -u) || return
  { xargs -d '\n' stat -c %Y <<<"$objects" 2>/dev/null || true; } |
    awk -v total="$(wc -l <<<"$objects")" -v start="$2" -v now="$EPOCHSECONDS" '
      $1 >= start { new++ }
      END {
        if (NR == total) exit 1
        printf "%d of %d files", NR, total
        if (new >= 50) printf ", about %d min left", (total - NR) * (now - start) / new / 60 + 1
      }'
}

# swift_build WHAT PATTERN OPTION… : the pattern is for build_progress.
swift_build() {
  need_build
  install_missing
  local what="building $1" pattern=$2 start=$EPOCHSECONDS
  [ -e .build/release ] || echo "A first build takes 20 to 40 minutes on two cores. This machine has $(nproc)." >&2
  # Swift reuses its last plan. That for one product lists unused targets of our packages, and one of them does not compile.
  [[ ${3:-} == --product || ! -e .build/one-product ]] || rm -f .build/one-product .build/release/description.json
  [[ ${3:-} != --product ]] || { mkdir -p .build && touch .build/one-product; }
  files_built() { build_progress "$pattern" "$start"; }
  progress=files_built quietly "$what" swift build -c release "${@:3}"
}

build_gantry() {
  # Without the variable, Swift may drop the other programs' packages, and would fetch and compile them again later.
  [ ! -e .build/release/gantry-radiology ] || local -x GANTRY_RADIOLOGY=1
  swift_build gantry "gantry-$(uname -m)-.*exe" --product gantry
}

# Builds all three programs.
build_radiology() {
  need_radiology
  GANTRY_RADIOLOGY=1 swift_build "gantry and the radiology programs" 'gantry-.*exe'
}
