# shellcheck shell=sh disable=SC2154
# Finds Java for the launchers balsa, mr, jmh, rig and see-raft, and in a checkout builds what they run when it is
# missing. They source this file after setting
#
#   root      the folder of the checkout or of the distribution
#   program   their name, with which messages begin
#   product   what they run, as a pattern of a path below root
#
# It heeds these variables of the environment, besides the one that names the java executable (see find_java):
#
#   JAVA_HOME   the JDK to use (default: that of the java on the PATH, else the newest in BALSA_JVMS)
#   BALSA_JVMS  folders that hold JDKs, separated by spaces (default: where systems usually put them)
#   JAVA_TOOL_OPTIONS, JDK_JAVA_OPTIONS, _JAVA_OPTIONS  options that the JVM takes by itself

JVM_VARIABLES='JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS'
inherited="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
NEEDED=25
EX_UNAVAILABLE=69
BY_USER='[{](command line|environment|config file)' # the origins of a flag that somebody has set
# shellcheck disable=SC3045
address_limit=$(ulimit -v 2>/dev/null) || address_limit=unlimited

# The JVM decodes its arguments by the locale; in this one, UTF-8 survives whatever the caller's locale is.
system=$(uname -s 2>/dev/null || :)
case $system in
  Darwin) utf8=en_US.UTF-8 ;; # older versions of macOS lack the other
  *) utf8=C.UTF-8 ;;
esac
# The commands of a MapReduce job get the caller's value back. A launcher that starts itself again keeps the first one.
if [ -z "${BALSA_CALLER_LC_ALL+set}" ] || [ "${LC_ALL:-}" != "$utf8" ]; then
  BALSA_CALLER_LC_ALL=${LC_ALL:-}
fi
LC_ALL=$utf8
export LC_ALL BALSA_CALLER_LC_ALL

# A file that is opened later must not take the place of a stream that the caller has closed: what is meant for the
# stream would be written into it. Opened for reading, the stream refuses it.
true 3>&2 || exec 2</dev/null
{ true 3<&0; } 2>/dev/null || exec </dev/null
{ true 3>&1; } 2>/dev/null || exec 1</dev/null

complain() {
  printf '%s: %s\n' "$program" "$*" >&2
}

fail() {
  complain "$@"
  exit $EX_UNAVAILABLE
}

# Whether a build got to the end of this product. A jar ends with the directory of its files, 22 bytes that begin so; a
# folder has no marker of an unfinished build beside it.
is_whole() {
  if [ -d "$1" ]; then
    [ ! -e "$1.unfinished" ]
  else
    tail -c 22 "$1" 2>/dev/null | grep -q "^$(printf 'PK\005\006')"
  fi
}

# Sets "built" to the path of the newest product; empty when there is none that is whole.
find_built() {
  built=
  # shellcheck disable=SC2231
  for found in "$root"/$product; do
    if [ -e "$found" ] && { [ -z "$built" ] || [ "$found" -nt "$built" ]; } && is_whole "$found"; then
      built=$found
    fi
  done
}

# Major version of a java executable, 0 when it is none. The file "release" spares the start of a JVM.
version_of() {
  release=$(dirname "$(dirname "$1")")/release
  if [ -r "$release" ]; then
    version=$(sed -n 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' "$release")
  else
    version=$("$1" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p')
  fi
  version=${version#1.}
  version=${version%%[!0-9]*}
  printf '%s\n' "${version:-0}"
}

# Takes an executable that is new enough, can compile if that is needed, and is newer than the one taken before.
consider() {
  [ -x "$1" ] && [ ! -d "$1" ] || return 0
  candidate=$(readlink -f "$1")
  candidate_version=$(version_of "$candidate")
  if [ "$candidate_version" -lt "$NEEDED" ]; then
    seen="$seen $candidate (Java $candidate_version);"
  elif [ -z "$built" ] && [ ! -x "$(dirname "$candidate")/javac" ]; then
    seen="$seen $candidate (Java $candidate_version, without a compiler);"
  elif [ "$candidate_version" -gt "$java_version" ]; then
    java=$candidate
    java_version=$candidate_version
  fi
}

# Sets "java" and "java_version". $1 is the variable in which users name a java executable, $2 its value. If there is one
# that does not fit, says so and returns 1; without one, ends the launcher when the computer has no JDK that fits.
find_java() {
  java=
  java_version=0
  seen=
  if [ -n "$2" ]; then
    consider "$2"
    [ -z "$java" ] || return 0
    seen=${seen%;}
    complain "$1=$2 is no $kit $NEEDED or newer:${seen:- no such executable}"
    return 1
  fi
  [ -z "${JAVA_HOME:-}" ] || consider "$JAVA_HOME/bin/java"
  [ -n "$java" ] || consider "$(command -v java || :)"
  [ -z "$java" ] || return 0
  default_jvms="/usr/lib/jvm /usr/java /usr/local/java /opt /opt/java ${HOME:-}/.sdkman/candidates/java ${HOME:-}/.jdks"
  for folder in ${BALSA_JVMS:-$default_jvms}; do
    for home in "$folder"/*; do
      consider "$home/bin/java"
    done
  done
  if [ -z "${BALSA_JVMS:-}" ]; then
    for home in /Library/Java/JavaVirtualMachines/*/Contents/Home; do
      consider "$home/bin/java"
    done
  fi
  [ -n "$java" ] || fail "needs a $kit $NEEDED or newer; found:${seen:- none;} install one, for example from" \
    "https://adoptium.net, or name its java executable in $1"
}

# Locks the file that is open as 9; with -n it fails at once where another shell holds the lock. macOS has no flock.
lock() {
  if command -v flock >/dev/null; then
    flock "$@" 9
  elif command -v perl >/dev/null; then
    perl -MFcntl=:flock -e 'open(F, ">&=9") && flock(F, @ARGV ? LOCK_EX | LOCK_NB : LOCK_EX) or exit 1' -- "$@"
  fi
}

# Runs Maven without a collector from the environment, since the build chooses its own. Proxies and the like stay.
maven() (
  for variable in $JVM_VARIABLES; do
    eval "value=\${$variable:-}"
    [ -z "$value" ] || export "$variable=$(printf '%s\n' "$value" | sed -E 's/-XX:\+Use(G1|Parallel|Z|Shenandoah)GC//g')"
  done
  JAVA_HOME=$(dirname "$(dirname "$java")") mvn "$@"
)

# Builds the module $1; the other arguments are options for Maven. All launchers hold one lock meanwhile, since they build
# the same modules; the system releases it however its holder ends.
build() {
  module=$1
  shift
  log=$root/$module/target/$program-build.log
  # "true" and not ":", with which the shell would end where the file cannot be written
  { mkdir -p "$root/target" "$root/$module/target" && true >>"$root/target/build.lock"; } 2>/dev/null ||
    fail "it is not built yet, and you may not write to $root/target: have its owner run $0 once"
  exec 9>"$root/target/build.lock"
  if ! lock -n; then
    complain "another shell is building; waiting for it"
    lock
  fi
  find_built
  if [ -z "$built" ]; then
    command -v mvn >/dev/null ||
      fail "it is not built yet and there is no Maven to build it: install Maven 3.10 or newer"
    complain "first use: building with Maven, which takes a minute or more (log: $log)"
    case $product in
      *.jar) unfinished= ;;
      *)
        unfinished=$root/$product.unfinished
        mkdir -p "$(dirname "$unfinished")" && : >"$unfinished"
        ;;
    esac
    maven -q -B -f "$root/pom.xml" -pl "$module" -am package -Dmaven.test.skip=true \
      "$@" >"$log" 2>&1 || {
      grep '^\[ERROR\]' "$log" | head -n 5 >&2 || :
      fail "the build failed; the whole log is $log"
    }
    [ -z "$unfinished" ] || rm -f "$unfinished"
    find_built
    [ -n "$built" ] || fail "the build left no $product; its log is $log"
  fi
  exec 9>&-
}

# Sets "common" to the JVM options that all programs need, words to be split. What the JVM itself has to say goes to
# stderr, since stdout is for results. An archive of classes that does not fit is passed over in silence: it only makes
# starts sooner.
choose_common_options() {
  common='-XX:+DisplayVMOutputToStderr -Xlog:all=off:stdout -Xlog:all=warning,cds*=off,aot*=off:stderr'
  common="$common -Dsun.misc.unsafe.memory.access=allow" # see jvm.args
}

# Ends the launcher where the JVM cannot start: it would end with status 1, which from a command is an answer. $1 holds
# the user's options, and $2 names them for the message. Our own are "heap", "collector" and "options"; the first two are
# emptied where they contradict the user's. The trial costs the start of a JVM, so it is made only if the user has set
# options or limited the memory, or if $3 is given. It leaves what the JVM chose without our collector for has_flag.
check_options() {
  given=" $inherited $1"
  flags=
  causes=$2
  for variable in $JVM_VARIABLES; do
    eval "value=\${$variable:-}"
    [ -z "$value" ] || causes="${causes:+$causes with }$variable"
  done
  [ "$address_limit" = unlimited ] || causes="${causes:+$causes with }ulimit -v $address_limit"
  [ -n "$causes${3:-}" ] || return 0
  case $given in
    *jdwp*server=y*suspend=n* | *jdwp*suspend=n*server=y*) dry= ;;
    *-agentlib:jdwp* | *-Xrunjdwp*) collector= && return ;; # the trial would take the debugger's session
    *agent* | *@* | *OptionsFile*) dry= ;; # a dry run would wait for the threads of an agent
    *) dry=--dry-run ;;
  esac
  last="${_JAVA_OPTIONS:-} -XX:-AlwaysPreTouch" # touching a large heap takes seconds; this variable overrides all others
  # shellcheck disable=SC2086
  until flags=$(_JAVA_OPTIONS=$last "$java" $common $heap $options $1 -XX:+PrintFlagsFinal $dry -jar "$built" \
    --version 2>&1 </dev/null); do
    case $flags in
      *'larger value than the maximum heap'* | *'Incompatible minimum'*) [ -z "$heap" ] || { heap= && continue; } ;;
    esac
    printf '%s\n' "$flags" | sed '/Picked up /d; /^Error occurred during init/d; /^\[Global flags/d; /} {/d; /^$/d' |
      head -n 1 >&2
    fail "${causes:-the default heap} is refused by $java: correct it"
  done
  if [ -n "$collector" ] &&
    has_flag "(Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC += true|${collector#-XX:+} ).*$BY_USER"; then
    collector= # the JVM refuses two
  fi
}

# Whether the trial has printed a flag that matches $1, in a line such as "bool UseZGC = true {product} {command line}".
has_flag() {
  printf '%s\n' "$flags" | grep -Eq " $1"
}

case $system in
  MINGW* | MSYS* | CYGWIN*) fail "it does not run on Windows itself: use WSL 2, with this folder on its Linux file system" ;;
esac
case $root in
  *:*) fail "Java takes the colon in $root for the end of a path: move that folder to a path without one" ;;
esac
case $product in
  lib/*)
    kit=JRE
    # The jars of another version may lie here too, and all archives give their files the same time.
    { read -r own <"$root/lib/version"; } 2>/dev/null ||
      fail "$root/lib/version is missing or incomplete: unpack the distribution again"
    product=${product%%\**}$own${product#*\*}
    find_built
    [ -n "$built" ] || fail "$root/$product is missing or incomplete: unpack the distribution again"
    ;;
  *)
    kit=JDK
    find_built
    ;;
esac
