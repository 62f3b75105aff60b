# Steps with a name, a log and a time; sourced by the other scripts, which then stand in the project's folder.
# shellcheck shell=bash disable=SC2034

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
logs=build/logs
mkdir -p "$logs"
# shellcheck source=setup/prefixes.sh
. scripts/setup/prefixes.sh
use_prefixes
jobs=${JOBS:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)}
times=   # a file that lists how long each step took, and the remarks, if a script wants one
current= # the process group of this step
others=  # that of the steps beside it
goes_on= # if set, a step that fails is added to the next variable, and the script goes on
failed=

# Some steps look for English words in what compilers and servers print, and Python reads files as the locale says.
unset LANGUAGE "${!LC_@}"
export LANG=C.UTF-8

# Compiles with ccache if it is installed.
use_ccache() {
    command -v ccache >/dev/null || return 0
    export VALKEYXX_COMPILER_LAUNCHER=${VALKEYXX_COMPILER_LAUNCHER-ccache}
    # A clone in another folder finds the objects of files that are compiled alone. CMake's unity builds name the folder.
    export CCACHE_BASEDIR=$PWD CCACHE_NOHASHDIR=1
    # The build lists what each file includes. Without this, ccache would run the preprocessor for it a second time.
    export CCACHE_DEPEND=1
}
use_ccache

# Installs what the profiles need, which may bring ccache.
set_up() {
    scripts/setup/setup.sh "$@"
    use_ccache
}

# A remark is a line that qualifies a success: "SKIPPED: WHAT (WHY)". `make release-check` looks for it.
remark_pattern='^SKIPPED: '

# Prints the remarks of stdin, and keeps them for the closing line.
pass_on_remarks() { sed -En "/$remark_pattern/p" | tee -a "${times:-/dev/null}"; }

# skipped WHAT LOG: the last line of the log is the reason.
skipped() { echo "SKIPPED: $1 ($(grep . "$2" | tail -n 1); see $2)" | pass_on_remarks; }

# step NAME COMMAND...: runs the command with its output in a log; a failure ends the script. With `show=TEXT` in front,
# a success shows the log from the first line that holds the text. Its remarks are always shown.
step() {
    local name=$1 log=$logs/${1//: /-}.log from=${EPOCHREALTIME-$SECONDS} label time
    shift
    printf -v label '%-20s ' "$name"
    # Steps that run side by side write their lines when they end.
    [[ -n $others ]] || { printf '%s' "$label" && label=; }
    if run "$@" >"$log" 2>&1 </dev/null; then
        time=$(seconds_since "$from")
        printf '%s%8s s\n' "$label" "$time"
        [[ -z ${show-} ]] || sed -n "/$show/,\$p" "$log" | sed -E "/$remark_pattern/d"
        pass_on_remarks <"$log"
        [[ -z $times ]] || printf '  %-20s %8s s\n' "$name" "$time" >>"$times"
    else
        printf '%s%8s s  FAILED\n' "$label" "$(seconds_since "$from")"
        tail -n 60 "$log"
        what_failed "$log"
        printf '\nFAILED: step "%s" after %d s in all; its log: %s\n' "$name" "$SECONDS" "$log"
        [[ -n $goes_on ]] || exit 1
        failed+=" \"$name\""
    fi
}

# beside COMMAND...: runs a function with steps beside the steps that follow, which go first: it gets the processors' time
# that they leave. A failure on either side ends both.
beside() {
    set -m
    {
        trap '(($? == 0)) || kill -USR1 $$' EXIT
        # Whatever else wants to run goes first, at once. With `nice` it would wait for its turn, and tests would be late.
        chrt --idle --pid 0 "$BASHPID" 2>/dev/null || renice -n 19 "$BASHPID" >/dev/null
        others=$BASHPID
        "$@"
    } &
    others=$!
    set +m
}

# Waits for the steps beside.
join() {
    wait "$others"
    others=
}

# Runs the command in a process group, by which `stop` ends it. Steps beside are in one already.
run() {
    local code=0
    [[ ${BASHPID-$$} != "$$" ]] || set -m
    "$@" &
    current=$!
    set +m
    wait "$current" || code=$?
    current=
    return "$code"
}

stop() {
    trap '' TERM INT HUP  # make passes on a signal that its group has got too; the second must not end this
    local group
    for group in $current $others; do
        kill -- "-$group" 2>/dev/null || true  # it may have ended by itself
    done
}
trap stop EXIT
trap 'trap "" TERM; exit 143' TERM
trap 'exit 1' USR1  # a step beside has said what failed

# Tests print their failures where they ran, often far above the end of a log.
what_failed() {
    printf '\nwhat failed:\n'
    # Chaos and simulation tell all that led to it, which is long.
    sed -En '/^(FAILED with )?seed [0-9]+: /,/^again with: /p' "$1" | cut -c 1-400 | sed -n 1,100p
    # The second stack of a data race comes after the first.
    sed -En '/(WARNING|ERROR): [A-Za-z]+Sanitizer: /,/^SUMMARY: /p' "$1" | cut -c 1-200 | sed -n 1,80p
    # Some failures, such as a time limit, look like nothing of the kind.
    { grep -E -A 8 ': (Failure|error:|fatal error:)|runtime error: |^\[  FAILED  \]|did not end|Exception: ' "$1" || true; } | cut -c 1-400 | sed -n 1,60p
}

# Before bash 5, in whole seconds.
seconds_since() {
    local now=${EPOCHREALTIME-$SECONDS}
    awk -v from="${1/,/.}" -v to="${now/,/.}" 'BEGIN {printf "%.1f", to - from}'
}

# existing_files PATH...: the files of the project there, new ones included, deleted ones left out.
existing_files() {
    git ls-files --cached --others --exclude-standard -- "$@" | while read -r file; do
        [[ ! -f $file ]] || echo "$file"
    done
}

cxx_sources() { existing_files '*.cpp' '*.hpp'; }

# is_wanted NAME [BEGINNING...]: whether the name has one of these beginnings, or none is given.
is_wanted() {
    local beginning
    (($# > 1)) || return 0
    for beginning in "${@:2}"; do
        [[ $1 != "$beginning"* ]] || return 0
    done
    return 1
}
