# Builds the jar at the first run in a clone. dist/raftctl reads this file, and provides the functions
# die, end_by, install_command, is_recent and search_java, and the variables here, jar and java_home.

# raftctl runs on later Javas too, but only a JDK 25 builds it.
is_jdk_25() { is_recent "$1" && [ "$java_major" = 25 ] && [ -x "$1/bin/javac" ]; }

# Prints the folder of the JDK for the build. It runs in a subshell, because it changes java_home.
find_jdk() (
  for java_home in "${JAVA25_HOME:-}" "$java_home"; do
    if is_jdk_25 "$java_home"; then printf '%s\n' "$java_home" && exit; fi
  done
  search_java is_jdk_25 && printf '%s\n' "$java_home"
)

# Prints the step of the build, by the last goal or download in Maven's log.
build_step() {
  case $(grep -E '^\[INFO\] (---|Download)' -- "$log" 2>/dev/null | tail -n 1) in
    *Download*) echo 'downloading libraries' ;;
    *protobuf*) echo 'generating the protocols' ;;
    *compiler*) echo compiling ;;
    *jar* | *shade* | *'(dist)'*) echo 'packing the jar' ;;
    *) echo preparing ;;
  esac
}

# Keeps one line of the terminal up to date, until the build ends.
show_progress() {
  begin=$(date +%s)
  while [ -d "$lock" ] && [ ! -f "$lock/built" ] && kill -0 $$ 2>/dev/null; do
    printf '\r\033[Kraftctl: %s, %d s' "$(build_step)" $(($(date +%s) - begin)) >&2
    sleep 1
  done
  printf '\r\033[K' >&2
}

# If several first runs start at once, one builds and the others wait. The lock contains the process id
# of its owner. If the owner is dead, the run that can create a mark for that id takes over the lock.
# That run can die before it writes its own id. After a power failure the id can be missing, or belong
# to another process. So a lock is also taken over if it has had no living owner for two minutes, or is
# an hour old.
build_once() {
  lock=$here/build.lock log=$here/build.log
  jdk=$(find_jdk) ||
    die "not built yet, and the build needs a JDK 25: set JAVA25_HOME to its folder, or install one with: $(install_command)"
  set -- mvn
  # The wrapper downloads Maven. A download of the sources may have lost its run bit.
  command -v mvn >/dev/null || set -- /bin/sh "${here%/*}/mvnw"
  [ $# = 1 ] || [ -r "$2" ] || die "not built yet, and mvn is not in PATH: install Maven 3.10 or newer"
  waited=
  until mkdir -- "$lock" 2>/dev/null; do
    [ -d "$lock" ] || [ -w "$here" ] || die "not built yet, and the folder $here is not writable"
    mark=old-$(ls -- "$lock" 2>/dev/null | wc -l) # Before the age, which each mark resets.
    owner=
    if [ -r "$lock/owner" ]; then read -r owner <"$lock/owner" || :; fi
    minutes=2
    if [ -n "$owner" ] && kill -0 "$owner" 2>/dev/null; then minutes=60; fi
    if [ -n "$owner" ] && [ "$minutes" = 2 ] && [ ! -d "$lock/after-$owner" ]; then
      mark=after-$owner
    elif [ -z "$(find "$lock" -prune -mmin "+$minutes" 2>/dev/null)" ]; then
      mark=
    fi
    if [ -n "$mark" ] && mkdir -- "$lock/$mark" 2>/dev/null; then break; fi
    [ -n "$waited" ] || echo 'raftctl: waiting for another run that builds raftctl …' >&2
    waited=yes
    sleep 1
    if [ -f "$jar" ] && [ ! -d "$lock" ]; then return; fi
  done
  trap 'rm -rf -- "$lock"; end_by HUP' HUP
  trap 'rm -rf -- "$lock"; end_by INT' INT
  trap 'rm -rf -- "$lock"; end_by TERM' TERM
  echo $$ >"$lock/owner"
  if [ ! -f "$jar" ]; then
    echo 'raftctl: building raftctl, once …' >&2
    if [ -t 2 ] && [ "${TERM:-}" != dumb ]; then show_progress >/dev/null & fi
    # Maven finds the JDK in JAVA25_HOME. It must not read our standard input. A first run needs neither
    # the tests nor the SBOM.
    JAVA25_HOME=$jdk JAVA_HOME=$jdk "$@" -B -f "${here%/*}/pom.xml" -Dmaven.test.skip=true \
      -Dcyclonedx.skip=true package >"$log" 2>&1 </dev/null
    status=$?
    : >"$lock/built"
    wait
    if [ $status != 0 ] || [ ! -f "$jar" ]; then
      grep -v '^\[INFO\]' -- "$log" >&2
      rm -rf -- "$lock"
      die "the build failed; its errors are above, and its whole output is in $log"
    fi
    rm -f -- "$log"
  fi
  rm -rf -- "$lock"
  trap - HUP INT TERM
}
