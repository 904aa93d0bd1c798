# Sums the samples of `perf script` by role and by kind of work, as microseconds an operation.
# The first file has a line "PID ROLE" for each process. A sample is a line with the PID, then its frames, innermost first.

# Kernel time belongs to the system call that was under way.
function kernelPart(frames) {
  if (frames ~ /sys_f(data)?sync/) return "kernel: syncs"
  if (frames ~ /inet_|tcp_|sock_|unix_/) return "kernel: sockets"
  if (frames ~ /vfs_|sys_p(read|write)|sys_(fallocate|ftruncate|unlink)/) return "kernel: files"
  if (frames ~ /page_fault|sys_(mmap|munmap|madvise|mprotect|brk)/) return "kernel: memory"
  return "kernel: waiting and waking"
}

# Swift's symbols begin with $s and the name of the module. Those of the standard library begin with $ss or $sS.
function userPart(symbol, library) {
  if (library ~ /sqlite/) return "SQLite"
  if (symbol ~ /swift_(retain|release|isUniquely|bridgeObject|nonatomic)|RefCount/) return "reference counts"
  if (symbol ~ /alloc|free|^mi_/) return "allocation"
  if (symbol ~ /^_*mem(cpy|move|set|cmp)/) return "copying and comparing bytes"
  if (symbol ~ /^\$s[0-9]+_?NIO/) return "SwiftNIO"
  if (symbol ~ /^\$s[sS]|swift/) return "Swift's library and runtime"
  if (symbol ~ /^\$s/ || library ~ /gantry/) return "Gantry's code"
  return "other libraries"
}

function count(part) {
  if (!depth) return
  part = innerLibrary ~ /kernel/ ? kernelPart(frames) : userPart(innerSymbol, innerLibrary)
  samples[part, role]++; samples[part, "all"]++; samples["**all**", role]++; samples["**all**", "all"]++
  if (!(part in seen)) { seen[part] = 1; parts[++partCount] = part }
  depth = 0; frames = ""
}

function row(part, column, line) {
  line = "| " part " |"
  for (column = 1; column <= 4; column++) line = line sprintf(" %.1f |", samples[part, columns[column]] * 1e6 / hertz / operations)
  print line
}

NR == FNR { roles[$1] = $2; next }
NF == 1 { count(); role = roles[$1] }
NF > 1 {
  if (!depth++) { innerSymbol = $2; innerLibrary = $NF }
  if ($NF ~ /kernel/) frames = frames " " $2
}
END {
  count()
  split("coordinator leader followers all", columns)
  print "| µs an operation | coordinator | leader | both followers | all |\n| --- | --: | --: | --: | --: |"
  for (rank = 1; rank <= partCount; rank++) {
    largest = ""
    for (part in seen) if (largest == "" || samples[part, "all"] > samples[largest, "all"]) largest = part
    row(largest)
    delete seen[largest]
  }
  row("**all**")
}
